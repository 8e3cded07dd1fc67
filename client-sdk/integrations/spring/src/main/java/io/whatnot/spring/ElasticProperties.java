package io.whatnot.spring;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.SpringProperties;

/**
 * How the instances of the application form an elastic cluster. Its name is {@code whatnot.cluster}.
 *
 * @param peers How the instances find each other.
 * @param address Where the other instances reach this one, as host:port. It also listens at the next port, or at a second one after a slash. Default: what the peers find.
 * @param secret The text that "whatnot secret" prints. It secures all connections, also those to whatnot.endpoints.
 * @param insecure Set it to true to let other machines connect without a secret.
 * @param settings Further settings of the node, by their names in a node's configuration file.
 */
@ConfigurationProperties("whatnot")
public record ElasticProperties(
        @DefaultValue PeersProperties peers,
        @Nullable String address,
        @Nullable String secret,
        @Nullable String insecure,
        @DefaultValue Map<String, String> settings) {
    private static final String ON_REFRESH = "onRefresh";

    /** Drops the blanks and quotes that files of properties or variables leave around a value. */
    public ElasticProperties {
        address = clean(address);
        insecure = clean(insecure);
    }

    /**
     * How the instances find each other. Set one of directory, jdbc, kubernetes and dns, or define a bean of the type Peers.
     *
     * @param kubernetes The labels of the application's pods, such as app=shop.
     * @param port With kubernetes: the port of all instances. Default: 7400.
     * @param container With kubernetes: the application's container, if the pod has several.
     * @param dns A name with the addresses of all instances, and their port, such as shop.internal:7400.
     * @param trustAfter With dns: an instance counts as ended when the name has not listed it for this time. Default: an operator decides.
     */
    public record PeersProperties(
            @Nullable String kubernetes,
            @Nullable Integer port,
            @Nullable String container,
            @Nullable String dns,
            @Nullable Duration trustAfter) {
        /** Drops blanks and quotes around the values. */
        public PeersProperties {
            kubernetes = clean(kubernetes);
            container = clean(container);
            dns = clean(dns);
        }

        /** Empty if no property names peers. */
        Optional<Peers> create() {
            if (kubernetes != null && dns != null) {
                throw new WrongPropertyException(
                        "both whatnot.peers.kubernetes and whatnot.peers.dns are set", "Remove one of them.");
            }
            requireWith("trust-after", trustAfter, "dns", dns);
            requireWith("port", port, "kubernetes", kubernetes);
            requireWith("container", container, "kubernetes", kubernetes);
            if (kubernetes != null) {
                return Optional.of(pods(kubernetes));
            }
            return dns == null ? Optional.empty() : Optional.of(addresses(dns));
        }

        private Peers pods(String labels) {
            Peers.Kubernetes all = checked("peers.kubernetes", () -> Peers.kubernetes(labels));
            Peers.Kubernetes atPort = port == null ? all : checked("peers.port", () -> all.port(port));
            return container == null ? atPort : checked("peers.container", () -> atPort.container(container));
        }

        private Peers addresses(String name) {
            Peers.Dns all = checked("peers.dns", () -> Peers.dns(name));
            return trustAfter == null ? all : checked("peers.trust-after", () -> all.trustAfter(trustAfter));
        }

        static void requireWith(String option, @Nullable Object value, String kind, @Nullable String peers) {
            if (value != null && peers == null) {
                throw new WrongPropertyException(
                        "whatnot.peers." + option + " is set, but works only with whatnot.peers." + kind,
                        "Remove it, or set whatnot.peers." + kind + ".");
            }
        }
    }

    /** Hides the secret. */
    @Override
    public String toString() {
        return "an instance among " + peers;
    }

    /** Makes the manager an instance among these peers. */
    void applyTo(NamespaceManager.Builder builder, Peers among) {
        builder.withPeers(among);
        if (address != null) {
            checked("address", () -> builder.withAddress(address));
        }
        applySettingsTo(builder);
    }

    void applySettingsTo(NamespaceManager.Builder builder) {
        if (secret != null) {
            builder.withNodeSetting("tls.secret", secret);
        }
        if (insecure != null) {
            builder.withNodeSetting("insecure", insecure);
        }
        settings.forEach((name, value) -> builder.withNodeSetting(name, value.strip()));
    }

    /** Whether the process will halt as soon as its beans exist, as it does to record a class archive. */
    static boolean exitsOnRefresh() {
        return ON_REFRESH.equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"));
    }

    /** The same, and logs that. */
    static boolean isTrainingRun() {
        boolean isTraining = exitsOnRefresh();
        if (isTraining) {
            LoggerFactory.getLogger(ElasticProperties.class)
                    .info("This is a training run (spring.context.exit), so Whatnot joins no cluster.");
        }
        return isTraining;
    }

    /** Starts the instance. */
    static NamespaceManager start(NamespaceManager.Builder builder) {
        if (ON_REFRESH.equalsIgnoreCase(SpringProperties.getProperty("spring.context.checkpoint"))) {
            throw new WrongPropertyException(
                    "an instance can't be part of a checkpoint, because each restored process would have its identity",
                    "Remove spring.context.checkpoint, or connect to servers with whatnot.endpoints.");
        }
        try {
            return builder.build();
        } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException e) {
            String start = "this instance can't start: ";
            WrongPropertyException wrong = new WrongPropertyException(
                    start + String.valueOf(e.getMessage()).replace(start, ""),
                    "On a laptop or in a test, add the line whatnot.endpoints=local. Otherwise correct the properties of"
                            + " the instance: whatnot.cluster, whatnot.peers.*, whatnot.raft.*, whatnot.address, whatnot.secret,"
                            + " whatnot.insecure and whatnot.settings.*.");
            wrong.initCause(e);
            throw wrong;
        }
    }

    static <T> T checked(String property, Supplier<T> use) {
        try {
            return use.get();
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new WrongPropertyException(
                    "whatnot." + property + " can't be used: " + e.getMessage(), "Correct whatnot." + property + ".");
        }
    }

    static @Nullable String clean(@Nullable String value) {
        String clean = value == null ? "" : value.replace("\uFEFF", "").strip();
        if (clean.matches("\".*\"|'.*'")) {
            clean = clean.substring(1, clean.length() - 1).strip();
        }
        return clean.isEmpty() ? null : clean;
    }
}
