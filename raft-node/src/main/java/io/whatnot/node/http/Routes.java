package io.whatnot.node.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.UnreadBytes;
import io.whatnot.node.access.Authenticator;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.NodeHosts;
import io.whatnot.node.access.TokenException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * What there is at the HTTP port, and who gets it. Health checks and the console's files are for everybody who reaches the port. All else is for
 * those whom the port for clients would take in, too.
 *
 * <p>Browsers send whatever a page of another site asks them to. So that no such page can change anything, what changes something takes only
 * bodies that are called JSON, which browsers send to no other site. So that none can read anything either, by giving its own host's name this
 * node's address, the API answers only under the node's own names and under addresses.
 */
final class Routes {
    /** Answers a request of somebody who may ask for it. */
    interface Answer {
        void to(Exchange exchange, Peer peer);
    }

    private record Route(HttpMethod method, boolean isOpen, Answer answer) {}

    private final Map<String, Route> routes = new HashMap<>();
    private final Authenticator authenticator;
    private final Gatekeeper gatekeeper;
    private final NodeHosts nodes;
    private final UnreadBytes unread;

    /** None yet. */
    Routes(Authenticator authenticator, Gatekeeper gatekeeper, NodeHosts nodes, UnreadBytes unread) {
        this.unread = unread;
        this.authenticator = authenticator;
        this.gatekeeper = gatekeeper;
        this.nodes = nodes;
    }

    /** For everybody. */
    void open(String path, Consumer<Exchange> answer) {
        routes.put(path, new Route(HttpMethod.GET, true, (exchange, peer) -> answer.accept(exchange)));
    }

    /** For those who are known, if the cluster has access control. */
    void get(String path, Answer answer) {
        routes.put(path, new Route(HttpMethod.GET, false, answer));
    }

    /** The same, of what takes a body or changes something. */
    void post(String path, Answer answer) {
        routes.put(path, new Route(HttpMethod.POST, false, answer));
    }

    /** Exchanges something for a token, so for everybody. */
    void login(String path, Consumer<Exchange> answer) {
        routes.put(path, new Route(HttpMethod.POST, true, (exchange, peer) -> answer.accept(exchange)));
    }

    void answer(Channel channel, FullHttpRequest request) {
        if (request.decoderResult().isFailure()) {
            boolean isTooLong = request.decoderResult().cause() instanceof TooLongFrameException;
            FullHttpResponse refusal = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    isTooLong ? HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE : HttpResponseStatus.BAD_REQUEST);
            HttpUtil.setContentLength(refusal, 0);
            // What follows would be taken for other requests.
            channel.writeAndFlush(refusal).addListener(ChannelFutureListener.CLOSE);
            return;
        }
        Exchange exchange = new Exchange(channel, request, unread);
        try {
            route(exchange);
        } catch (TokenException e) {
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
        if (header == null || exchange.tls() != null) { // no browser, or one that has checked the certificate
            return;
        }
        String host = header.replaceFirst(":[0-9]*$", "").toLowerCase(Locale.ROOT);
        boolean isAddress = host.startsWith("[") || host.matches("[0-9.]+");
        if (!isAddress && !host.equals("localhost") && !nodes.isOne(host)) {
            throw new IllegalArgumentException("\"" + host
                    + "\" is not a name of a node of this cluster. To protect the data from other websites, use"
                    + " the node's IP address, or a host name from its configuration (nodes or listen)");
        }
    }
}
