package io.whatnot.client.internal.peers;

import io.whatnot.core.embedded.FenceTime;
import io.whatnot.core.input.Secrets;
import io.whatnot.core.wire.Endpoints;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The options of {@code Peers.kubernetes}. An option that is set in code replaces its variable. A method throws {@link
 * IllegalArgumentException} if its value is not valid.
 */
final class KubernetesOptions {
    static final String API = "WHATNOT_KUBERNETES_API";
    static final String ACCOUNT = "WHATNOT_KUBERNETES_ACCOUNT";
    static final String NAMESPACE = "WHATNOT_KUBERNETES_NAMESPACE";
    static final String POD = "WHATNOT_KUBERNETES_POD";
    static final String CONTAINER = "WHATNOT_KUBERNETES_CONTAINER";

    private static final String ADDRESS = "WHATNOT_ADDRESS";
    private static final String ACCOUNT_DEFAULT = "/var/run/secrets/kubernetes.io/serviceaccount";
    private static final int PORT_DEFAULT = 7400;
    private static final int PORT_NOT_SET = 0;
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.[0-9]+){3}|\\[::1]");

    private final Map<String, String> variables;
    private final int port;
    private final Duration fence;

    KubernetesOptions(Map<String, String> variables) {
        this(variables, PORT_NOT_SET, FenceTime.USUAL);
    }

    private KubernetesOptions(Map<String, String> variables, int port, Duration fence) {
        this.variables = Map.copyOf(variables);
        this.port = port;
        this.fence = fence;
    }

    KubernetesOptions with(String variable, String value) {
        Map<String, String> changed = new HashMap<>(variables);
        changed.put(variable, value);
        return new KubernetesOptions(changed, port, fence);
    }

    KubernetesOptions withPort(int port) {
        return new KubernetesOptions(variables, Instances.checkedPort(port), fence);
    }

    KubernetesOptions withFence(Duration time) {
        return new KubernetesOptions(variables, port, FenceTime.checked(time));
    }

    Duration fence() {
        return fence;
    }

    int port() {
        return port != PORT_NOT_SET
                ? port
                : address().map(Endpoints::port).map(Instances::checkedPort).orElse(PORT_DEFAULT);
    }

    /** The endpoint that the user has given this instance. */
    Optional<String> address() {
        return variable(ADDRESS).map(address -> {
            String problem = Endpoints.problem(address);
            if (problem != null) {
                throw new IllegalArgumentException(ADDRESS + ": " + problem);
            }
            return Endpoints.checked(address);
        });
    }

    /** Empty outside of a pod. */
    Optional<URI> apiServer() {
        return variable(API)
                .map(url -> checkedUrl(API, url))
                .or(() -> variable("KUBERNETES_SERVICE_HOST")
                        .map(host -> checkedUrl(
                                "the address in KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT",
                                "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":"
                                        + variable("KUBERNETES_SERVICE_PORT").orElse("443"))));
    }

    Path account() {
        return Path.of(variable(ACCOUNT).orElse(ACCOUNT_DEFAULT));
    }

    /** The name of a Kubernetes object in this variable. */
    Optional<String> name(String variable) {
        return variable(variable).map(name -> checkedName(variable, name));
    }

    /** The value without the blanks and quotes that a file of variables may leave. Empty if nothing remains. */
    Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name))
                .map(value -> Secrets.clean(value)
                        .replaceFirst("^([\"'])(.*)\\1$", "$2")
                        .strip())
                .filter(value -> !value.isEmpty());
    }

    static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    static String checkedName(String what, String text) {
        String name = Objects.requireNonNull(text, what + " must not be null").strip();
        if (!isName(name)) {
            throw new IllegalArgumentException(what + " is \"" + name + "\", which is not a name in Kubernetes."
                    + " Use at most 253 lower-case letters, digits, dots and dashes");
        }
        return name;
    }

    static URI checkedUrl(String what, String text) {
        String url = Objects.requireNonNull(text, what + " must not be null").strip();
        String refusal = what + " is \"" + url + "\". Write https://host:port; only a loopback address may have http";
        URI uri;
        try {
            uri = new URI(url.replaceFirst("/+$", ""));
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(refusal, e);
        }
        String host = uri.getHost();
        if (host == null || uri.getPort() > 65_535 || uri.getQuery() != null || uri.getFragment() != null) {
            throw new IllegalArgumentException(refusal);
        }
        boolean isLocal =
                "http".equals(uri.getScheme()) && LOOPBACK.matcher(host).matches();
        if (!isLocal && !"https".equals(uri.getScheme())) {
            throw new IllegalArgumentException(refusal);
        }
        return uri;
    }
}
