package io.whatnot.client.internal.wire;

import io.whatnot.client.Credentials;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.grpc.Status;
import io.whatnot.core.grpc.StatusException;
import io.whatnot.core.grpc.UnaryReply;
import io.whatnot.core.model.PasswordHash;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.GrpcFailures;
import io.whatnot.core.wire.Methods;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Tokens;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Exchanges a password for tokens. One token serves all calls until three quarters of its time are over. */
public final class PasswordTokens implements Tokens {
    private static final long LOGIN_MILLIS_MAX = 30_000;
    /** If two consecutive tokens are refused within this time of being issued, the client does not try a third. */
    private static final long NEW_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A call does not wait for a login that is older than this, because the login's connection may be dead. */
    private static final long LOGIN_SHARED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Credentials.Password password;
    private final LongSupplier nanoTime;
    private final BiFunction<GrpcChannel, V1.LoginRequest, CompletableFuture<V1.LoginReply>> logins;
    private @Nullable CompletableFuture<Issued> latest;
    /** The last refusal by each node since a login has succeeded. */
    private final Map<GrpcChannel, Refusal> refusals = new WeakHashMap<>();

    private long loginStartNanos;
    private boolean wasRefusedWhenNew;

    private record Issued(String token, long atNanos, long usedUntilNanos) {}

    /**
     * @param isUntold whether it came so late that its calls may have been given up. Then the next call gets it
     */
    private record Refusal(Status status, boolean isUntold) {}

    /**
     * @param nanoTime a clock that never goes back
     */
    public PasswordTokens(Credentials.Password password, LongSupplier nanoTime) {
        this(password, nanoTime, PasswordTokens::call);
    }

    PasswordTokens(
            Credentials.Password password,
            LongSupplier nanoTime,
            BiFunction<GrpcChannel, V1.LoginRequest, CompletableFuture<V1.LoginReply>> logins) {
        this.logins = logins;
        this.password = password;
        this.nanoTime = nanoTime;
    }

    @Override
    public CompletableFuture<String> next(GrpcChannel channel) {
        CompletableFuture<Issued> wanted;
        boolean isNew = false;
        synchronized (this) {
            Refusal refusal = refusals.get(channel);
            if (refusal != null && refusal.isUntold) {
                refusals.put(channel, new Refusal(refusal.status, false));
                return CompletableFuture.failedFuture(new StatusException(refusal.status));
            }
            wanted = latest;
            if (wanted == null || isOver(wanted)) {
                wanted = new CompletableFuture<>();
                latest = wanted;
                loginStartNanos = nanoTime.getAsLong();
                isNew = true;
            }
        }
        if (isNew) {
            login(channel, wanted);
        }
        return wanted.thenApply(Issued::token);
    }

    private boolean isOver(CompletableFuture<Issued> login) {
        if (!login.isDone()) {
            return nanoTime.getAsLong() - loginStartNanos >= LOGIN_SHARED_NANOS;
        }
        return login.isCompletedExceptionally() || nanoTime.getAsLong() - login.join().usedUntilNanos >= 0;
    }

    /** Keeps the token of any login, also of a slow one, and gives it to the calls that wait for a later login. */
    private void issued(CompletableFuture<Issued> login, Issued token) {
        CompletableFuture<Issued> later;
        synchronized (this) {
            refusals.clear();
            later = latest;
            latest = CompletableFuture.completedFuture(token);
        }
        login.complete(token);
        if (later != null) {
            later.complete(token);
        }
    }

    /**
     * Returns what the calls learn of a failed login. After a few refusals, a node answers most logins with UNAVAILABLE,
     * and a watch that keeps trying could get all the other answers. So a refusal stands until the node checks again.
     */
    private synchronized Throwable failed(GrpcChannel channel, long startNanos, Throwable error) {
        Status status = Status.of(error);
        Refusal last = refusals.get(channel);
        if (status.code() == Code.UNAUTHENTICATED) {
            refusals.put(channel, new Refusal(status, nanoTime.getAsLong() - startNanos >= LOGIN_SHARED_NANOS));
        } else if (status.code() == Code.UNAVAILABLE && last != null) {
            StreamFailure now = GrpcFailures.of(error);
            if (now.reason() != StreamFailure.Reason.BROKE) {
                String both = last.status.text() + "; since then: " + now.message();
                return new StatusException(last.status.code(), both);
            }
        }
        return error;
    }

    private void login(GrpcChannel channel, CompletableFuture<Issued> wanted) {
        String text = password.password();
        String asWritten = password.asWritten();
        boolean differs = !asWritten.equals(text) && asWritten.length() <= PasswordHash.PASSWORD_MAX;
        long startNanos = nanoTime.getAsLong();
        V1.LoginRequest request = V1.LoginRequest.newBuilder()
                .setUser(password.user())
                .setPassword(text)
                .setAsWritten(differs ? asWritten : "")
                .build();
        var _ = logins.apply(channel, request).whenComplete((reply, error) -> {
            if (error == null) {
                long now = nanoTime.getAsLong();
                long used = TimeUnit.MILLISECONDS.toNanos(reply.getValid()) / 4 * 3;
                issued(wanted, new Issued(reply.getToken(), now, now + used));
            } else {
                wanted.completeExceptionally(failed(channel, startNanos, error));
            }
        });
    }

    private static CompletableFuture<V1.LoginReply> call(GrpcChannel channel, V1.LoginRequest request) {
        return UnaryReply.call(
                channel,
                Methods.LOGIN,
                request,
                V1.LoginReply.parser(),
                LOGIN_MILLIS_MAX,
                call -> call.start(Map.of()));
    }

    @Override
    public synchronized boolean mayDoBetter(String refused) {
        CompletableFuture<Issued> login = latest;
        if (login == null || !login.isDone() || login.isCompletedExceptionally()) {
            return true; // the retry will use a new token
        }
        Issued issued = login.join();
        if (!issued.token.equals(refused)) {
            return true;
        }
        latest = null;
        boolean isNew = nanoTime.getAsLong() - issued.atNanos < NEW_NANOS;
        boolean isSecond = isNew && wasRefusedWhenNew;
        wasRefusedWhenNew = isNew;
        return !isSecond;
    }
}
