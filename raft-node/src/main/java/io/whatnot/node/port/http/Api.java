package io.whatnot.node.port.http;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.Wire;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.Passwords.Outcome;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The JSON API. Each read of the protocol, and the watch, has a path {@code /api/v1/NAME} and takes its fields as query
 * parameters. Reads use this node's state unless the parameter {@code consistency} says otherwise, so they work without
 * a leader. The API also has the operator commands for locks.
 */
final class Api {
    private static final String PREFIX = "/api/v1/";
    private static final long STATUS_MILLIS_MAX = 2_000;
    private static final long ANSWER_SECONDS_MAX = 10;
    /** The ttl of the temporary session for an operator's command. */
    private static final long SESSION_MILLIS = 10_000;

    private final SecureRandom random = new SecureRandom();
    private final Engine engine;
    private final Supplier<V1.StatusReply> status;
    private final Wire peers;
    private final Gatekeeper gatekeeper;

    Api(Engine engine, Supplier<V1.StatusReply> status, Wire peers, Gatekeeper gatekeeper) {
        this.engine = engine;
        this.status = status;
        this.peers = peers;
        this.gatekeeper = gatekeeper;
    }

    void addTo(Routes routes) {
        routes.login(PREFIX + "login", this::login);
        routes.status(PREFIX + "nodes", this::nodes);
        V1.Read.getDescriptor()
                .getOneofs()
                .get(0)
                .getFields()
                .forEach(query ->
                        routes.get(PREFIX + query.getJsonName(), (exchange, peer) -> read(exchange, peer, query)));
        routes.get(PREFIX + "watch", this::watch);
        new TreeRoutes(engine).addTo(routes);
        new DetailRoutes(engine).addTo(routes);
        routes.post(
                PREFIX + "revoke",
                (exchange, peer) -> command(
                        exchange,
                        peer,
                        V1.Request.newBuilder()
                                .setAdminRevoke(Json.read(exchange.body(), V1.AdminRevoke.newBuilder()))));
        routes.post(
                PREFIX + "endSession",
                (exchange, peer) -> command(
                        exchange,
                        peer,
                        V1.Request.newBuilder()
                                .setAdminEndSession(Json.read(exchange.body(), V1.AdminEndSession.newBuilder()))));
    }

    private void login(Exchange exchange) {
        V1.LoginRequest.Builder request = Json.read(exchange.body(), V1.LoginRequest.newBuilder());
        String address = exchange.address() == null ? "" : exchange.address().getHostAddress();
        gatekeeper.login(address, request.getUser(), request.getPassword(), outcome -> {
            if (outcome instanceof Outcome.Token token) {
                V1.LoginReply reply = V1.LoginReply.newBuilder()
                        .setToken(token.token())
                        .setValid(token.validMillis())
                        .build();
                exchange.json(HttpResponseStatus.OK, Json.of(reply));
            } else if (outcome instanceof Outcome.Wrong wrong) {
                exchange.refuse(HttpResponseStatus.UNAUTHORIZED, V1.ErrorCode.UNAUTHENTICATED, wrong.message());
            } else if (outcome instanceof Outcome.NotNow later) {
                exchange.refuse(HttpResponseStatus.SERVICE_UNAVAILABLE, V1.ErrorCode.UNAVAILABLE, later.message());
            }
        });
    }

    /** Responds with this node's name, and with each member's status or the reason why it is unavailable. */
    private void nodes(Exchange exchange) {
        V1.StatusReply own = status.get();
        List<CompletableFuture<String>> all = new ArrayList<>();
        for (V1.Member member : own.getMembersList()) {
            if (member.getNode().equals(own.getNode())) {
                all.add(CompletableFuture.completedFuture(Json.of(own)));
            } else if (!member.getEndpoint().isEmpty()) {
                CompletableFuture<V1.StatusReply> asked = peers.status(member.getEndpoint());
                unlessDone(
                        asked, exchange, STATUS_MILLIS_MAX, () -> asked.completeExceptionally(new TimeoutException()));
                all.add(asked.handle((reply, failure) -> failure == null ? Json.of(reply) : silent(member, failure)));
            }
        }
        exchange.answeredBy(CompletableFuture.allOf(all.toArray(new CompletableFuture<?>[0]))
                .thenRun(() -> exchange.json(HttpResponseStatus.OK, Json.object(json -> {
                    json.writeStringProperty("answeredBy", own.getNode());
                    json.writeArrayPropertyStart("nodes");
                    all.forEach(each -> json.writeRawValue(each.join()));
                    json.writeEndArray();
                }))));
    }

    private static String silent(V1.Member member, Throwable why) {
        String problem = why instanceof TimeoutException
                ? "the node did not answer within " + STATUS_MILLIS_MAX + " ms"
                : String.valueOf(why.getMessage());
        return Json.object(json -> {
            json.writeStringProperty("node", member.getNode());
            json.writeStringProperty("problem", problem);
        });
    }

    private void read(Exchange exchange, Peer peer, FieldDescriptor query) {
        V1.Read.Builder read = V1.Read.newBuilder().setConsistency(V1.Consistency.CONSISTENCY_NODE);
        Map<String, String> parameters = new HashMap<>(exchange.parameters());
        String consistency = parameters.remove("consistency");
        if (consistency != null) {
            Json.set(read, Map.of("consistency", "CONSISTENCY_" + consistency));
        }
        Message.Builder fields = read.newBuilderForField(query);
        Json.set(fields, parameters);
        read.setField(query, fields.build());
        answer(exchange, new EngineCalls(engine, peer, exchange.loop()).read(read.build()));
    }

    private void watch(Exchange exchange, Peer peer) {
        V1.StartWatch.Builder watch = V1.StartWatch.newBuilder();
        Json.set(watch, exchange.parameters());
        WatchEvents.start(engine, peer, watch, exchange);
    }

    /** Runs an operator's command in a temporary session. */
    private void command(Exchange exchange, Peer peer, V1.Request.Builder command) {
        V1.Secret secret = V1.Secret.newBuilder()
                .setHigh(random.nextLong())
                .setLow(random.nextLong())
                .build();
        V1.OpenSession open = V1.OpenSession.newBuilder()
                .setSecret(secret)
                .setTtl(SESSION_MILLIS)
                .setName("console")
                .build();
        EngineCalls calls = new EngineCalls(engine, peer, exchange.loop());
        answer(
                exchange,
                calls.submit(V1.Request.newBuilder().setOpenSession(open)).thenCompose(opened -> {
                    if (!opened.hasOpened()) {
                        return CompletableFuture.completedFuture(opened);
                    }
                    long session = opened.getOpened().getSession();
                    V1.Request.Builder close = V1.Request.newBuilder()
                            .setSession(session)
                            .setSequence(2)
                            .setMark(2)
                            .setCloseSession(V1.CloseSession.getDefaultInstance());
                    return calls.submit(
                                    command.setSession(session).setSequence(1).setMark(1))
                            .thenCompose(done -> calls.submit(close).thenApply(closed -> done));
                }));
    }

    private static void answer(Exchange exchange, CompletableFuture<V1.Result> result) {
        answer(exchange, result, Json::of);
    }

    /** Responds with the result as {@code json} writes it, or with its refusal. */
    static void answer(Exchange exchange, CompletableFuture<V1.Result> result, Function<V1.Result, String> json) {
        V1.Result timeout = V1.Result.newBuilder()
                .setRefused(V1.Refused.newBuilder()
                        .setCode(V1.ErrorCode.TIMEOUT)
                        .setMessage("no answer within " + ANSWER_SECONDS_MAX + " s; the request may still take effect"))
                .build();
        unlessDone(result, exchange, TimeUnit.SECONDS.toMillis(ANSWER_SECONDS_MAX), () -> result.complete(timeout));
        exchange.answeredBy(result.thenAcceptAsync(
                answer -> {
                    if (answer.hasRefused()) {
                        exchange.refuse(answer.getRefused());
                    } else {
                        exchange.json(HttpResponseStatus.OK, json.apply(answer));
                    }
                },
                exchange.loop()));
    }

    /** Sets a timer on the event loop. The JDK's {@code orTimeout} would start a thread that outlives the node. */
    private static void unlessDone(CompletableFuture<?> work, Exchange exchange, long millis, Runnable action) {
        Future<?> timer = exchange.loop().schedule(action, millis, TimeUnit.MILLISECONDS);
        work.whenComplete((result, failure) -> timer.cancel(false));
    }
}
