package io.whatnot.node.port.rpc;

import io.whatnot.core.grpc.Code;
import io.whatnot.core.grpc.ServerCall;
import io.whatnot.core.grpc.Status;
import io.whatnot.core.grpc.StatusException;
import io.whatnot.core.grpc.UnaryRequest;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.Passwords.Outcome;
import io.whatnot.node.net.GrpcPort;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Answers logins, the only calls that need no authentication. It limits their number, their size and the time for sending each.
 * Otherwise slow senders could fill the node's memory. The wait for the password's check does not count: a busy node would
 * otherwise spend its time on answers that nobody gets.
 */
final class LoginCalls {
    private static final int OPEN_MAX = 200;
    private static final int OPEN_MAX_PER_ADDRESS = 20;
    private static final int BYTES_MAX = 4 << 10;
    private static final long SECONDS_MAX = 10;

    /** See {@link Gatekeeper#login}. */
    interface Passwords {
        void login(String address, String user, String password, Consumer<Outcome> then);
    }

    private final Passwords passwords;
    private final Runnable broken;
    private final AtomicInteger open = new AtomicInteger();
    private final Map<String, Integer> openByAddress = new ConcurrentHashMap<>();

    /** @param broken called for a login that can't be read */
    LoginCalls(Passwords passwords, Runnable broken) {
        this.passwords = passwords;
        this.broken = broken;
    }

    ServerCall.Listener begin(ServerCall call, String address) throws StatusException {
        int ofAddress = openByAddress.merge(address, 1, Integer::sum);
        if (open.incrementAndGet() > OPEN_MAX || ofAddress > OPEN_MAX_PER_ADDRESS) {
            leave(address);
            throw new StatusException(Code.UNAVAILABLE, "too many logins at the same time; try again");
        }
        call.limitMessages(BYTES_MAX);
        Future<?> deadline = call.executor()
                .schedule(
                        () -> call.end(new Status(
                                Code.DEADLINE_EXCEEDED, "sending the login took longer than " + SECONDS_MAX + " s")),
                        SECONDS_MAX,
                        TimeUnit.SECONDS);
        UnaryRequest.Handler login = bytes -> {
            deadline.cancel(false);
            V1.LoginRequest request = GrpcPort.parse(V1.LoginRequest.getDefaultInstance(), bytes);
            String password = request.getAsWritten().isEmpty() ? request.getPassword() : request.getAsWritten();
            passwords.login(address, request.getUser(), password, outcome -> answer(call, outcome));
        };
        return new UnaryRequest(call, login) {
            @Override
            public void invalid(Status why) {
                broken.run();
                super.invalid(why);
            }

            @Override
            public void closed(Status status) {
                deadline.cancel(false);
                leave(address);
            }
        };
    }

    private static void answer(ServerCall call, Outcome outcome) {
        switch (outcome) {
            case Outcome.Token token ->
                call.reply(V1.LoginReply.newBuilder()
                        .setToken(token.token())
                        .setValid(token.validMillis())
                        .build());
            case Outcome.Wrong wrong -> call.end(new Status(Code.UNAUTHENTICATED, wrong.message()));
            case Outcome.NotNow later -> call.end(new Status(Code.UNAVAILABLE, later.message()));
        }
    }

    private void leave(String address) {
        open.decrementAndGet();
        openByAddress.computeIfPresent(address, (same, count) -> count == 1 ? null : count - 1);
    }
}
