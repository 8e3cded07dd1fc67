package io.whatnot.client.internal.wire;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.whatnot.client.Credentials;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.protocol.v1.WhatnotGrpc;
import io.whatnot.core.wire.Tokens;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Exchanges a password for tokens. One token serves all calls until three quarters of its time are over. */
public final class PasswordTokens implements Tokens {
    private static final long LOGIN_SECONDS_MAX = 30;
    /** If two consecutive tokens are refused within this time of being issued, the client does not try a third. */
    private static final long NEW_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Credentials.Password password;
    private final LongSupplier nanoTime;
    private @Nullable CompletableFuture<Issued> latest;
    private boolean wasRefusedWhenNew;

    private record Issued(String token, long atNanos, long usedUntilNanos) {}

    /**
     * @param nanoTime a clock that never goes back
     */
    public PasswordTokens(Credentials.Password password, LongSupplier nanoTime) {
        this.password = password;
        this.nanoTime = nanoTime;
    }

    @Override
    public CompletableFuture<String> next(ManagedChannel channel) {
        CompletableFuture<Issued> wanted;
        boolean isNew = false;
        synchronized (this) {
            wanted = latest;
            if (wanted == null || isOver(wanted)) {
                wanted = new CompletableFuture<>();
                latest = wanted;
                isNew = true;
            }
        }
        if (isNew) {
            login(channel, wanted);
        }
        return wanted.thenApply(Issued::token);
    }

    private boolean isOver(CompletableFuture<Issued> login) {
        return login.isCompletedExceptionally()
                || (login.isDone() && nanoTime.getAsLong() - login.join().usedUntilNanos >= 0);
    }

    private void login(ManagedChannel channel, CompletableFuture<Issued> wanted) {
        V1.LoginRequest request = V1.LoginRequest.newBuilder()
                .setUser(password.user())
                .setPassword(password.password())
                .build();
        WhatnotGrpc.newStub(channel)
                .withDeadlineAfter(LOGIN_SECONDS_MAX, TimeUnit.SECONDS)
                .login(request, new StreamObserver<>() {
                    @Override
                    public void onNext(V1.LoginReply reply) {
                        long now = nanoTime.getAsLong();
                        long used = TimeUnit.MILLISECONDS.toNanos(reply.getValid()) / 4 * 3;
                        wanted.complete(new Issued(reply.getToken(), now, now + used));
                    }

                    @Override
                    public void onError(Throwable error) {
                        wanted.completeExceptionally(error);
                    }

                    @Override
                    public void onCompleted() {
                        wanted.completeExceptionally(new IllegalStateException("the node gave no token"));
                    }
                });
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
