package io.whatnot.client.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.whatnot.client.Credentials;
import io.whatnot.core.protocol.v1.V1;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins that get no answer, a late one, or a refusal. */
class PasswordTokensTest {
    private static final Status WRONG = Status.UNAUTHENTICATED.withDescription("wrong password");
    private static final Status PAUSE = Status.UNAVAILABLE.withDescription("try again in 8 s");

    private long nanos;
    private final PasswordTokens tokens = new PasswordTokens(new Credentials.Password("ann", "secret"), () -> nanos);
    private final Node node = new Node();

    @Test
    void callsShareARecentLogin() {
        List<CompletableFuture<String>> both = List.of(tokens.next(node), tokens.next(node));
        node.answer(0, "token");
        assertThat(node.logins).hasSize(1);
        assertThat(both).allSatisfy(each -> assertThat(each).isCompletedWithValue("token"));
    }

    @Test
    void aLoginOnADeadConnectionDoesNotHoldUpTheNextCall() {
        tokens.next(node);
        nanos += TimeUnit.MILLISECONDS.toNanos(1_500);
        CompletableFuture<String> next = tokens.next(node);
        node.answer(1, "second");
        assertThat(next).isCompletedWithValue("second");
    }

    @Test
    void aSlowLoginServesTheCallsThatCameLater() {
        tokens.next(node);
        nanos += TimeUnit.MILLISECONDS.toNanos(1_500);
        CompletableFuture<String> next = tokens.next(node);
        node.answer(0, "first");
        assertThat(next).isCompletedWithValue("first");
        assertThat(tokens.next(node)).isCompletedWithValue("first");
    }

    @Test
    void aSlowRefusalReachesTheNextCallToThatNode() {
        tokens.next(node);
        nanos += TimeUnit.MILLISECONDS.toNanos(1_500);
        node.logins.get(0).onClose(WRONG, new Metadata());

        assertThat(tokens.next(new Node())).isNotDone();
        assertThatThrownBy(() -> tokens.next(node).getNow("")).hasMessageContaining("wrong password");
        assertThat(tokens.next(node)).isNotDone();
    }

    @Test
    void theNodesPauseDoesNotHideThatItHasRefusedThePassword() {
        failedLogin(node, WRONG);

        for (int i = 0; i < 2; i++) {
            Status told = failedLogin(node, PAUSE);
            assertThat(told.getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
            assertThat(told.getDescription()).isEqualTo("wrong password; since then: try again in 8 s");
        }
        assertThat(failedLogin(new Node(), PAUSE)).isEqualTo(PAUSE);
        Status broken = Status.UNAVAILABLE.withDescription("io exception");
        assertThat(failedLogin(node, broken)).isEqualTo(broken);
    }

    @Test
    void aLoginThatSucceedsOverrulesEarlierRefusals() {
        failedLogin(node, WRONG);
        CompletableFuture<String> token = tokens.next(node);
        node.answer(1, "token");
        assertThat(token).isCompletedWithValue("token");

        nanos += TimeUnit.MINUTES.toNanos(1);
        assertThat(failedLogin(node, PAUSE)).isEqualTo(PAUSE);
    }

    /** Lets the node answer a new login, and returns what the call learns. */
    private Status failedLogin(Node at, Status answer) {
        CompletableFuture<String> token = tokens.next(at);
        at.logins.get(at.logins.size() - 1).onClose(answer, new Metadata());
        return Status.fromThrowable(catchThrowable(() -> token.getNow("")));
    }

    @Test
    void aLoginHasThePasswordAsItsFileSpellsIt(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("password"), "\uFEFFsecret \r\n");
        CompletableFuture<String> token = new PasswordTokens(
                        (Credentials.Password) Credentials.passwordFile("ann", file), () -> nanos)
                .next(node);
        node.logins.get(0).onClose(Status.UNAUTHENTICATED, new Metadata());

        assertThat(node.requests).extracting(V1.LoginRequest::getPassword).containsExactly("\uFEFFsecret");
        assertThat(node.requests.get(0).getAsWritten()).isEqualTo("\uFEFFsecret ");
        assertThat(token).isCompletedExceptionally();
    }

    private static final class Node extends Channel {
        final List<V1.LoginRequest> requests = new ArrayList<>();
        final List<ClientCall.Listener<?>> logins = new ArrayList<>();

        @SuppressWarnings("unchecked") // all calls are logins
        void answer(int login, String token) {
            ((ClientCall.Listener<V1.LoginReply>) logins.get(login))
                    .onMessage(V1.LoginReply.newBuilder()
                            .setToken(token)
                            .setValid(60_000)
                            .build());
        }

        @Override
        public <Q, P> ClientCall<Q, P> newCall(MethodDescriptor<Q, P> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                public void start(Listener<P> listener, Metadata headers) {
                    logins.add(listener);
                }

                @Override
                public void request(int messages) {}

                @Override
                public void cancel(@Nullable String message, @Nullable Throwable cause) {}

                @Override
                public void halfClose() {}

                @Override
                public void sendMessage(Q message) {
                    requests.add((V1.LoginRequest) message);
                }
            };
        }

        @Override
        public String authority() {
            return "node";
        }
    }
}
