package io.whatnot.node.etcd.json;

import io.grpc.Status.Code;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.whatnot.node.etcd.call.EtcdMethod;
import io.whatnot.node.etcd.connection.RefusedCall;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The paths of the port. Version and health need no credentials.
 *
 * <p>A website can make a browser send requests here, also under the site's own name (DNS rebinding). etcd's clients
 * send any content type and any host name, so the guards of the HTTP port would refuse them. But browsers send {@code
 * Origin} with each POST, and this port has no pages. So each call with that header is refused.
 */
public final class JsonRoutes {
    private static final List<String> VERSIONS = List.of("/v3", "/v3beta");
    private static final int QUOTED_CHARACTERS_MAX = 100;

    /**
     * What the node says about itself.
     *
     * @param etcdVersion the version of etcd whose API it serves
     * @param problem why it can't serve calls now; empty if it can
     * @param isFull whether it refuses writes for lack of space
     */
    public record About(
            String etcdVersion, String ownVersion, Supplier<Optional<String>> problem, BooleanSupplier isFull) {}

    private final Map<String, EtcdMethod<?>> methods = new HashMap<>();
    private final About about;

    public JsonRoutes(List<EtcdMethod<?>> all, About about) {
        this.about = about;
        for (EtcdMethod<?> method : all) {
            VERSIONS.forEach(version -> method.routes().forEach(route -> methods.put(version + route, method)));
        }
    }

    /** The response to a request for version or health; null for other requests. */
    @Nullable
    FullHttpResponse page(HttpRequest request) {
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            return null;
        }
        return switch (path(request)) {
            case "/version" -> version();
            case "/health" -> health(request.uri());
            case "/livez" -> text(Optional.empty());
            case "/readyz" -> text(about.problem.get());
            default -> null;
        };
    }

    EtcdMethod<?> method(HttpRequest request) throws RefusedCall {
        String path = path(request);
        EtcdMethod<?> method = methods.get(path);
        if (method == null) {
            throw new RefusedCall(
                    Code.NOT_FOUND,
                    "the path " + path.substring(0, Math.min(path.length(), QUOTED_CHARACTERS_MAX))
                            + " does not exist. This port serves etcd's API below /v3, and /version, /health, /livez"
                            + " and /readyz; metrics and the console are at listen.http");
        }
        if (!request.method().equals(HttpMethod.POST)) {
            throw new RefusedCall(Code.UNIMPLEMENTED, path + " takes only POST, and there is no WebSocket");
        }
        if (request.headers().contains(HttpHeaderNames.ORIGIN)) {
            throw new RefusedCall(
                    Code.PERMISSION_DENIED,
                    "this port refuses requests from web pages, so that no website can reach the data;"
                            + " use a client that does not send the header Origin");
        }
        if (!request.headers().get(HttpHeaderNames.CONTENT_ENCODING, "identity").equalsIgnoreCase("identity")) {
            throw new RefusedCall(Code.UNIMPLEMENTED, "this port takes no compressed requests; turn compression off");
        }
        return method;
    }

    private static String path(HttpRequest request) {
        int query = request.uri().indexOf('?');
        return query < 0 ? request.uri() : request.uri().substring(0, query);
    }

    private FullHttpResponse version() {
        return Responses.json(HttpResponseStatus.OK, json -> {
            json.writeStringProperty("etcdserver", about.etcdVersion);
            json.writeStringProperty("etcdcluster", about.etcdVersion);
            json.writeStringProperty("whatnot", about.ownVersion);
        });
    }

    /** With {@code serializable=true}, as in a liveness probe, only the process counts, and not the cluster. */
    private FullHttpResponse health(String uri) {
        Optional<String> problem = uri.contains("serializable=true") ? Optional.empty() : about.problem.get();
        boolean lacksSpace = !uri.contains("exclude=NOSPACE") && about.isFull.getAsBoolean();
        String reason = lacksSpace ? "ALARM NOSPACE" : problem.orElse("");
        return Responses.json(status(reason.isEmpty()), json -> {
            json.writeStringProperty("health", String.valueOf(reason.isEmpty()));
            json.writeStringProperty("reason", reason);
        });
    }

    private static FullHttpResponse text(Optional<String> problem) {
        return Responses.whole(
                status(problem.isEmpty()),
                "text/plain; charset=utf-8",
                Unpooled.copiedBuffer(problem.orElse("ok") + "\n", StandardCharsets.UTF_8));
    }

    private static HttpResponseStatus status(boolean isWell) {
        return isWell ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
    }
}
