package io.whatnot.client.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.whatnot.client.Credentials;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.grpc.Status;
import io.whatnot.core.grpc.StatusException;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.testing.Wires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins that get no answer, a late one, or a refusal. */
class PasswordTokensTest {
    private static final Status WRONG = new Status(Code.UNAUTHENTICATED, "wrong password");
    private static final Status PAUSE = new Status(Code.UNAVAILABLE, "try again in 8 s");

    private long nanos;
    private final Map<GrpcChannel, Node> nodes = new HashMap<>();
    private final PasswordTokens tokens =
            new PasswordTokens(new Credentials.Password("ann", "secret"), () -> nanos, this::login);
    private final Node node = new Node();

    @Test
    void callsShareARecentLogin() {
        List<CompletableFuture<String>> both = List.of(tokens.next(node.channel), tokens.next(node.channel));
        node.answer(0, "token");
        assertThat(node.logins).hasSize(1);
        assertThat(both).allSatisfy(each -> assertThat(each).isCompletedWithValue("token"));
    }

    @Test
    void aLoginOnADeadConnectionDoesNotHoldUpTheNextCall() {
        tokens.next(node.channel);
        nanos += TimeUnit.MILLISECONDS.toNanos(1_500);
        CompletableFuture<String> next = tokens.next(node.channel);
        node.answer(1, "second");
        assertThat(next).isCompletedWithValue("second");
    }

    @Test
    void aSlowLoginServesTheCallsThatCameLater() {
        tokens.next(node.channel);
        nanos += TimeUnit.MILLISECONDS.toNanos(1_500);
        CompletableFuture<String> next = tokens.next(node.channel);
        node.answer(0, "first");
        assertThat(next).isCompletedWithValue("first");
        assertThat(tokens.next(node.channel)).isCompletedWithValue("first");
    }

    @Test
    void aSlowRefusalReachesTheNextCallToThatNode() {
        tokens.next(node.channel);
        nanos += TimeUnit.MILLISECONDS.toNanos(1_500);
        node.logins.get(0).completeExceptionally(new StatusException(WRONG));

        assertThat(tokens.next(new Node().channel)).isNotDone();
        assertThatThrownBy(() -> tokens.next(node.channel).getNow("")).hasMessageContaining("wrong password");
        assertThat(tokens.next(node.channel)).isNotDone();
    }

    @Test
    void theNodesPauseDoesNotHideThatItHasRefusedThePassword() {
        failedLogin(node, WRONG);

        for (int i = 0; i < 2; i++) {
            Status told = failedLogin(node, PAUSE);
            assertThat(told.code()).isEqualTo(Code.UNAUTHENTICATED);
            assertThat(told.text()).isEqualTo("wrong password; since then: try again in 8 s");
        }
        assertThat(failedLogin(new Node(), PAUSE)).isEqualTo(PAUSE);
        Status broken = new Status(Code.UNAVAILABLE, "the connection has failed", new IOException("reset"));
        assertThat(failedLogin(node, broken)).isEqualTo(broken);
    }

    @Test
    void aLoginThatSucceedsOverrulesEarlierRefusals() {
        failedLogin(node, WRONG);
        CompletableFuture<String> token = tokens.next(node.channel);
        node.answer(1, "token");
        assertThat(token).isCompletedWithValue("token");

        nanos += TimeUnit.MINUTES.toNanos(1);
        assertThat(failedLogin(node, PAUSE)).isEqualTo(PAUSE);
    }

    /** Lets the node answer a new login, and returns what the call learns. */
    private Status failedLogin(Node at, Status answer) {
        CompletableFuture<String> token = tokens.next(at.channel);
        at.logins.get(at.logins.size() - 1).completeExceptionally(new StatusException(answer));
        return Status.of(catchThrowable(() -> token.getNow("")));
    }

    @Test
    void aLoginHasThePasswordAsItsFileSpellsIt(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("password"), "\uFEFFsecret \r\n");
        CompletableFuture<String> token = new PasswordTokens(
                        (Credentials.Password) Credentials.passwordFile("ann", file), () -> nanos, this::login)
                .next(node.channel);
        node.logins.get(0).completeExceptionally(new StatusException(WRONG));

        assertThat(node.requests).extracting(V1.LoginRequest::getPassword).containsExactly("\uFEFFsecret");
        assertThat(node.requests.get(0).getAsWritten()).isEqualTo("\uFEFFsecret ");
        assertThat(token).isCompletedExceptionally();
    }

    private CompletableFuture<V1.LoginReply> login(GrpcChannel channel, V1.LoginRequest request) {
        Node at = Objects.requireNonNull(nodes.get(channel));
        at.requests.add(request);
        at.logins.add(new CompletableFuture<>());
        return at.logins.getLast();
    }

    private final class Node {
        final GrpcChannel channel = Wires.channel("127.0.0.1:1");
        final List<V1.LoginRequest> requests = new ArrayList<>();
        final List<CompletableFuture<V1.LoginReply>> logins = new ArrayList<>();

        Node() {
            nodes.put(channel, this);
        }

        void answer(int login, String token) {
            logins.get(login)
                    .complete(V1.LoginReply.newBuilder()
                            .setToken(token)
                            .setValid(60_000)
                            .build());
        }
    }
}
