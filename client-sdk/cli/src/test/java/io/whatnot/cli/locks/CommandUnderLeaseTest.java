package io.whatnot.cli.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LossReason;
import io.whatnot.core.model.Token;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** When the program under a lease is ended. */
@Timeout(60)
final class CommandUnderLeaseTest {
    private static final Duration GRACE = Duration.ofSeconds(30);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private final StringWriter err = new StringWriter();
    private final CompletableFuture<LossReason> lost = new CompletableFuture<>();
    private volatile Duration remaining = GRACE.plusMillis(200);

    @Test
    void theCommandIsAskedToEndWhileTheLeaseIsStillHeldAndKilledWhenItIsLost() throws Exception {
        CompletableFuture<Integer> code =
                run("trap 'echo asked > asked' TERM; echo > runs; while :; do sleep 0.1; done");
        await().until(() -> Files.exists(folder.resolve("runs")));

        remaining = GRACE.minusMillis(1);

        await().atMost(Duration.ofSeconds(45)).until(() -> Files.exists(folder.resolve("asked")));
        assertThat(code).isNotDone();
        lost.complete(LossReason.UNPROVEN);
        assertThat(code.get(10, TimeUnit.SECONDS)).isEqualTo(76);
        assertThat(err.toString()).contains("the lock on /a is lost");
    }

    @Test
    void whatTheCommandLeavesInTheBackgroundIsNamedAndGoesOn() throws Exception {
        assertThat(run("sleep 1000 & echo $! > left").get(10, TimeUnit.SECONDS)).isZero();
        long left = Long.parseLong(Files.readString(folder.resolve("left")).strip());
        ProcessHandle process = ProcessHandle.of(left).orElseThrow();
        process.destroyForcibly();
        assertThat(err.toString()).startsWith("process " + left + " ").contains("still runs", "without the lock");
    }

    private CompletableFuture<Integer> run(String script) {
        CommandUnderLease command = new CommandUnderLease(
                List.of("sh", "-c", "cd " + folder + "; " + script), GRACE, new PrintWriter(err, true));
        return CompletableFuture.supplyAsync(() -> {
            try {
                return command.run(lease(), "the lock on /a");
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private LeaseContext lease() {
        return (LeaseContext) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LeaseContext.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "token" -> new Token(7);
                    case "remaining" -> remaining;
                    case "lost" -> lost;
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }
}
