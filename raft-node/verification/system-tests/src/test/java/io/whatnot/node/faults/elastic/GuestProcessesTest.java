package io.whatnot.node.faults.elastic;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.node.cluster.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three applications whose instances are the cluster. Their sessions last for ten minutes, so none expires here. */
@Tag("slow")
@Timeout(400)
@StartsProcesses
final class GuestProcessesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(150);

    private final PlayedPlatform platform = new PlayedPlatform(1);
    private final PlatformServer server = new PlatformServer(platform, "127.0.0.1");
    private final List<Application> all = new ArrayList<>();
    private final Path folder;

    GuestProcessesTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
    }

    private final class Application {
        final String name = "i" + all.size();
        final String endpoint = FreePorts.pairs(1).get(0);
        final NodeProcess process;
        private int asked;

        Application() throws IOException {
            platform.started(endpoint);
            process = NodeProcess.start(
                    folder.resolve(name + ".log"),
                    GuestProcess.class,
                    List.of("-Xmx128m", "-Djava.io.tmpdir=" + folder, "-Dorg.slf4j.simpleLogger.defaultLogLevel=info"),
                    List.of(name, endpoint, server.endpoint()));
            all.add(this);
        }

        String ask(String command) throws IOException {
            process.tell(command);
            asked++;
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(lines("= ")).as(process::output).hasSize(asked));
            return lines("= ").get(asked - 1).substring(2);
        }

        List<String> lines(String start) {
            return process.output()
                    .lines()
                    .filter(line -> line.startsWith(start))
                    .toList();
        }

        void awaitOutput(String text) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(process.output()).contains(text));
        }

        void awaitAnswer(String command, String expected) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(ask(command))
                            .as(GuestProcessesTest.this::outputs)
                            .isEqualTo(expected));
        }
    }

    @AfterEach
    void stop() throws IOException {
        all.forEach(application -> application.process.close());
        server.close();
    }

    private String outputs() {
        return all.stream()
                .map(each -> each.name + " printed:\n" + each.process.output())
                .collect(joining());
    }

    /** Returns the leader. */
    private Application startThree() throws IOException {
        Application first = new Application();
        first.awaitAnswer("ready", "ok");
        List.of(new Application(), new Application()).forEach(next -> next.awaitAnswer("ready", "ok"));
        return first;
    }

    @Test
    void aStartIsQuietAFullHeapStopsNobodyAndAProvenDeathFreesItsLocks() throws IOException {
        Application first = startThree();
        for (Application each : all) {
            assertThat(each.process.output()).doesNotContain("WARN", "ERROR", "com.alipay");
            assertThat(each.lines("[")).hasSizeLessThanOrEqualTo(10);
        }

        Application full = all.get(1);
        full.ask(Ballast.FILL);
        full.awaitOutput("its heap is");
        assertThat(first.ask("lock /till")).isEqualTo("ok");
        full.ask(Ballast.FREE);

        first.awaitAnswer("copies", "3");
        // The others learn of the leader's new session when they check in, once a second.
        await().during(Duration.ofSeconds(4))
                .atMost(PATIENCE)
                .until(() -> first.ask("copies").equals("3"));
        first.process.close();
        platform.ended(first.name, first.endpoint, Duration.ZERO);
        assertThat(all.get(2).ask("lock /till")).isEqualTo("ok");
    }

    @Test
    void afterAnOutOfMemoryErrorTheLeaderWorksAgainOrAsksForARestart() throws IOException {
        Application hit = startThree();
        hit.ask("lock /before");
        hit.ask("overflow");

        hit.awaitOutput("-XX:+ExitOnOutOfMemoryError");
        all.get(1).awaitAnswer("lock /of-another", "ok");
        await().atMost(PATIENCE)
                .until(() -> !hit.ask("live").equals("ok")
                        || (hit.ask("lock /after").equals("ok")
                                && hit.ask("copies").equals("3")));
    }

    @Test
    void aLeaderThatHangsAfterAFullHeapSaysSoAndLetsTheOthersGoOn() throws IOException {
        Application hit = startThree();
        assertThat(hit.ask("jam " + hit.endpoint)).isEqualTo("ok");
        hit.ask("brim");

        all.get(1).awaitAnswer("lock /of-another", "ok");
        hit.awaitOutput("-XX:+ExitOnOutOfMemoryError");
    }

    @Test
    void anInstanceNoticesAFullHeapThatLeftItNoMemoryToLook() throws IOException {
        Application alone = new Application();
        alone.awaitAnswer("ready", "ok");
        alone.ask("choke");

        alone.awaitOutput("-XX:+ExitOnOutOfMemoryError");
    }
}
