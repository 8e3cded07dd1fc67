package io.whatnot.node.port.etcd.json;

import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.whatnot.core.grpc.Code;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.connection.RefusedCall;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The paths of the port. Version and health need no credentials.
 *
 * <p>A website can make a browser send requests here, also under the site's own name (DNS rebinding). etcd's clients
 * send any content type and any host name, so the guards of the HTTP port would refuse them. But browsers send {@code
 * Origin} with each POST, and this port has no pages. So each call with that header is refused.
 */
public final class JsonRoutes {
    public static final String METRICS = "/metrics";

    private static final List<String> VERSIONS = List.of("/v3", "/v3beta");
    private static final int QUOTED_CHARACTERS_MAX = 100;

    /**
     * What the port serves besides etcd's API.
     *
     * @param etcdVersion the version of etcd whose API it serves
     * @param metrics has the name {@link #METRICS}, and replies with the text of the page. It is a method, so that it has the
     *     credentials and the limits of a call
     */
    public record Pages(String etcdVersion, String ownVersion, HealthPages health, EtcdMethod<?> metrics) {}

    private final Map<String, EtcdMethod<?>> methods = new HashMap<>();
    private final Pages pages;

    public JsonRoutes(List<EtcdMethod<?>> all, Pages pages) {
        this.pages = pages;
        for (EtcdMethod<?> method : all) {
            VERSIONS.forEach(version -> method.routes().forEach(route -> methods.put(version + route, method)));
        }
    }

    /** The response to a request for version or health; null for other requests. */
    @Nullable
    FullHttpResponse page(HttpRequest request) {
        if (!isGet(request)) {
            return null;
        }
        String path = path(request);
        List<String> query = List.of(request.uri().substring(path.length()).split("[?&]", -1));
        return path.equals("/version") ? version() : pages.health.at(path, query);
    }

    private boolean isPage(String path) {
        return path.equals("/version") || pages.health.at(path, List.of()) != null;
    }

    private static boolean isGet(HttpRequest request) {
        return request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
    }

    /** The response to a call that was refused before it began. A monitor gets HTTP's status for missing credentials. */
    FullHttpResponse refusal(HttpRequest request, EtcdError error) {
        return path(request).equals(METRICS) && error.equals(EtcdError.USER_NAME_IS_EMPTY)
                ? Responses.error(new EtcdError(
                        Code.UNAUTHENTICATED,
                        METRICS + " needs a user that the cluster knows: send a client certificate, or a token"))
                : Responses.error(error);
    }

    EtcdMethod<?> method(HttpRequest request) throws RefusedCall {
        String path = path(request);
        if (path.equals(METRICS) && isGet(request)) {
            return pages.metrics;
        }
        EtcdMethod<?> method = methods.get(path);
        if (method == null && (path.equals(METRICS) || isPage(path))) {
            throw new RefusedCall(Code.UNIMPLEMENTED, path + " takes only GET and HEAD");
        }
        if (method == null) {
            throw new RefusedCall(
                    Code.NOT_FOUND,
                    "the path " + path.substring(0, Math.min(path.length(), QUOTED_CHARACTERS_MAX))
                            + " does not exist. This port serves etcd's API below /v3, and /version, /health, /livez,"
                            + " /readyz and /metrics; the console is at listen.http");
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
            json.writeStringProperty("etcdserver", pages.etcdVersion);
            json.writeStringProperty("etcdcluster", pages.etcdVersion);
            json.writeStringProperty("whatnot", pages.ownVersion);
        });
    }
}
