package io.whatnot.node.port.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.UnreadBytes;
import io.whatnot.node.access.Authenticator;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.TokenException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The HTTP routes and their access rules. Health checks and the console's files need no authentication. Other routes
 * accept the same callers as the client port. If clients must have a certificate, only health checks need none.
 *
 * <p>A page of another site can make a browser send requests here. To block such writes, routes that change data
 * require the JSON content type, which browsers do not send across sites. {@link OwnHosts} blocks such reads.
 */
final class Routes {
    /** Handles a request that has passed the access checks. */
    interface Answer {
        void to(Exchange exchange, Peer peer) throws TokenException;
    }

    private record Route(HttpMethod method, boolean isOpen, Answer answer) {}

    private final Map<String, Route> routes = new HashMap<>();
    private final Set<String> healthChecks = new HashSet<>();
    private final Authenticator authenticator;
    private final Gatekeeper gatekeeper;
    private final OwnHosts hosts;
    private final boolean needsCertificate;
    private final UnreadBytes unread;

    /** Creates an empty routing table. */
    Routes(
            Authenticator authenticator,
            Gatekeeper gatekeeper,
            OwnHosts hosts,
            boolean needsCertificate,
            UnreadBytes unread) {
        this.unread = unread;
        this.authenticator = authenticator;
        this.gatekeeper = gatekeeper;
        this.hosts = hosts;
        this.needsCertificate = needsCertificate;
    }

    /** Adds a GET route that needs not even a certificate, because the probes of Kubernetes can't send one. */
    void health(String path, Consumer<Exchange> answer) {
        healthChecks.add(path);
        open(path, answer);
    }

    /** Adds a GET route that needs no authentication. */
    void open(String path, Consumer<Exchange> answer) {
        routes.put(path, new Route(HttpMethod.GET, true, (exchange, peer) -> answer.accept(exchange)));
    }

    /** Adds a GET route that needs authentication if access control is enabled. */
    void get(String path, Answer answer) {
        routes.put(path, new Route(HttpMethod.GET, false, answer));
    }

    /** Adds a GET route that the engine does not check. With access control, it needs an account but no right. */
    void status(String path, Consumer<Exchange> answer) {
        get(path, (exchange, peer) -> {
            authenticator.requireAccount(peer);
            answer.accept(exchange);
        });
    }

    /** Adds a POST route that needs authentication if access control is enabled. */
    void post(String path, Answer answer) {
        routes.put(path, new Route(HttpMethod.POST, false, answer));
    }

    /** Adds a POST route that exchanges credentials for a token, and so needs no authentication. */
    void login(String path, Consumer<Exchange> answer) {
        routes.put(path, new Route(HttpMethod.POST, true, (exchange, peer) -> answer.accept(exchange)));
    }

    void answer(Channel channel, FullHttpRequest request) {
        if (request.decoderResult().isFailure()) {
            // Close the connection, or the remaining bytes would be parsed as further requests.
            channel.writeAndFlush(RequestLimits.refusal(request.decoderResult().cause()))
                    .addListener(ChannelFutureListener.CLOSE);
            return;
        }
        Exchange exchange = new Exchange(channel, request, unread);
        try {
            route(exchange);
        } catch (TokenException e) {
            if (e.isPassing()) {
                exchange.refuse(
                        HttpResponseStatus.SERVICE_UNAVAILABLE,
                        V1.ErrorCode.UNAVAILABLE,
                        String.valueOf(e.getMessage()));
                return;
            }
            InetAddress address = exchange.address();
            gatekeeper.refused(address == null ? "" : address.getHostAddress(), e);
            exchange.refuse(
                    HttpResponseStatus.UNAUTHORIZED, V1.ErrorCode.UNAUTHENTICATED, String.valueOf(e.getMessage()));
        } catch (IllegalArgumentException e) {
            exchange.refuse(
                    HttpResponseStatus.BAD_REQUEST, V1.ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
        }
    }

    private void route(Exchange exchange) throws TokenException {
        if (needsCertificate && !healthChecks.contains(exchange.path())) {
            authenticator.requireCertificate(exchange.tls());
        }
        Route route = routes.get(exchange.path());
        if (route == null) {
            exchange.refuse(
                    HttpResponseStatus.NOT_FOUND,
                    V1.ErrorCode.INVALID_ARGUMENT,
                    exchange.path() + " does not exist; the paths are: "
                            + String.join(", ", new TreeSet<>(routes.keySet())));
            return;
        }
        boolean isHead = exchange.method().equals(HttpMethod.HEAD) && route.method.equals(HttpMethod.GET);
        if (!exchange.method().equals(route.method) && !isHead) {
            exchange.refuse(
                    HttpResponseStatus.METHOD_NOT_ALLOWED,
                    V1.ErrorCode.INVALID_ARGUMENT,
                    exchange.path() + " takes " + route.method + ", not " + exchange.method());
            return;
        }
        if (route.method.equals(HttpMethod.POST)) {
            requireJson(exchange);
            if (!exchange.parameters().isEmpty()) {
                throw new IllegalArgumentException(exchange.path() + " takes no parameters in its address; put "
                        + String.join(", ", exchange.parameters().keySet()) + " into the body");
            }
        }
        Peer peer = Peer.HERE;
        if (!route.isOpen) {
            requireOwnHost(exchange);
            peer = authenticator.identify(
                    exchange.address(), exchange.tls(), exchange.header(HttpHeaderNames.AUTHORIZATION));
            authenticator.requireKnown(peer);
        }
        route.answer.to(exchange, peer);
    }

    private static void requireJson(Exchange exchange) {
        String type = exchange.header(HttpHeaderNames.CONTENT_TYPE);
        if (type == null || !type.regionMatches(true, 0, "application/json", 0, "application/json".length())) {
            throw new IllegalArgumentException(
                    "the Content-Type is not JSON: send the header \"Content-Type: application/json\"");
        }
    }

    private void requireOwnHost(Exchange exchange) {
        String header = exchange.header(HttpHeaderNames.HOST);
        if (header != null && exchange.tls() == null) { // otherwise not a browser, or it has verified the certificate
            hosts.require(header);
        }
    }
}
