package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.TextFormat;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Revision;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.node.raft.v1.ElasticMessages.StoredRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The instances of a service go from the jars of the latest release to today's, while they share a lock and a coherent cache. */
@Tag("releases")
@Timeout(1_200)
@SuppressWarnings("NullAway.Init")
@StartsProcesses
final class ElasticUpgradeTest {
    private static final ConditionFactory SOON =
            await().atMost(Duration.ofMinutes(3)).pollInSameThread();

    private static final Duration SESSION_TTL = Duration.ofMinutes(2);

    /** Enough for several rows in each stripe. */
    private static final int ROWS = 1_500;

    @TempDir
    private Path folder;

    private final List<ServiceProcess> running = new ArrayList<>();
    private final StringBuilder values = new StringBuilder();
    private final Jars released = Release.latest().jars();
    private Launcher launcher;
    private Path classes;

    /** Row 0 is written again and again, and each of the others once. */
    private int written = 1;

    private String firstRow = "";
    private long count;
    private long token;

    private interface Launcher {
        ServiceProcess launch(Jars jars, Duration sessionTtl) throws IOException;
    }

    @BeforeEach
    void compile() throws IOException {
        classes = new UserPrograms(Release.latest(), folder).compileService();
    }

    @AfterEach
    void killAll() {
        running.forEach(ServiceProcess::close);
    }

    @Test
    void dataTokensAndCachesStayRightThroughTheUpdateAndTheWayBack() throws IOException {
        launcher = (jars, ttl) -> ServiceProcess.elastic(jars, classes, folder, ttl);
        beginUpdate();
        finishUpdate();
    }

    @Test
    void bothVersionsShareTheTableOfPeersTheFenceAndTheWritersOfACache() throws Exception {
        try (PeersDatabase database = new PeersDatabase()) {
            launcher = (jars, ttl) -> ServiceProcess.withDatabase(jars, classes, database, folder, ttl);
            beginUpdate();

            database.stop();
            awaitHealth(false); // the fence has closed
            database.restart();
            awaitHealth(true);
            check();

            killWriterAfterItsCommit(released);
            killWriterAfterItsCommit(Jars.TODAY);
            finishUpdate();
            assertThat(TextFormat.parse(database.content("record"), StoredRecord.class)
                            .getVotersList())
                    .isNotEmpty()
                    .allMatch(voter -> voter.getFenceMillis() == 12_000 && voter.getFencesClients());
        }
    }

    /** Leaves two old instances and a new one. */
    private void beginUpdate() throws IOException {
        start(released);
        start(released);
        start(released);
        check();

        replaceOldest(Jars.TODAY); // the leader leaves, and the majority is old
    }

    private void finishUpdate() throws IOException {
        replaceOldest(Jars.TODAY);
        replaceOldest(released); // the way back
        replaceOldest(Jars.TODAY);
        replaceOldest(Jars.TODAY);
        replaceOldest(Jars.TODAY);

        running.get(0).ask("level " + FeatureLevel.NEWEST);
        launch(released); // a plain client, if it lacks that level
        check();
    }

    private void awaitHealth(boolean isHealthy) {
        for (ServiceProcess instance : running) {
            SOON.untilAsserted(() -> assertThat(instance.ask("healthy")).containsExactly(Boolean.toString(isHealthy)));
        }
    }

    private void killWriterAfterItsCommit(Jars jars) throws IOException {
        try (ServiceProcess writer = launcher.launch(jars, Duration.ofSeconds(10))) {
            assertThat(writer.ask("count")).startsWith(Long.toString(++count));
            writer.ask("commit " + written + " " + written + ",");
            values.append(written++).append(',');
        }
        for (ServiceProcess reader : running) {
            SOON.untilAsserted(() -> assertThat(loadsOfAll(reader)).isZero());
        }
    }

    private ServiceProcess launch(Jars jars) throws IOException {
        ServiceProcess instance = launcher.launch(jars, SESSION_TTL);
        running.add(instance);
        return instance;
    }

    private void start(Jars jars) throws IOException {
        ServiceProcess instance = launch(jars);
        SOON.untilAsserted(
                () -> assertThat(String.join(" ", instance.ask("voters"))).contains(instance.endpoint));
    }

    private void replaceOldest(Jars jars) throws IOException {
        start(jars);
        ServiceProcess oldest = running.get(0);
        FutureTask<Boolean> leaving = new FutureTask<>(() -> {
            oldest.stop();
            return true;
        });
        new Thread(leaving).start();
        do {
            writeAndReadInTurns(running.subList(1, running.size()));
        } while (!leaving.isDone());
        assertThat(leaving).succeedsWithin(Duration.ZERO);
        running.remove(0);
        check();
    }

    private void writeAndReadInTurns(List<ServiceProcess> instances) throws IOException {
        for (ServiceProcess writer : instances) {
            firstRow = UUID.randomUUID() + ",";
            assertThat(writer.ask("write 0 " + firstRow)).containsExactly("written");
            for (ServiceProcess reader : instances) {
                assertThat(reader.ask("read 1").get(1))
                        .as("the row of %s after a write of %s", reader, writer)
                        .isEqualTo(firstRow);
            }
        }
    }

    private void check() throws IOException {
        for (ServiceProcess instance : running) {
            List<String> counted = instance.ask("count");
            long next = Long.parseLong(counted.get(1));
            assertThat(Long.parseLong(counted.get(0)))
                    .as("the counter of %s", instance)
                    .isEqualTo(++count);
            assertThat(next).isGreaterThan(token);
            if (token != 0) {
                assertThat(Revision.epochOf(next)).as("nothing was lost").isEqualTo(Revision.epochOf(token));
            }
            token = next;
        }
        SOON.until(() -> loadsAfterAWriteOfEach().stream().allMatch(loads -> loads == running.size()));
    }

    /** Before the writes, each instance has all rows in its cache. */
    private List<Integer> loadsAfterAWriteOfEach() throws IOException {
        for (ServiceProcess reader : running) {
            SOON.untilAsserted(() -> assertThat(loadsOfAll(reader)).isZero());
        }
        for (ServiceProcess writer : running) {
            writer.ask("write " + written + " " + written + ",");
            values.append(written++).append(',');
        }
        List<Integer> loads = new ArrayList<>();
        for (ServiceProcess reader : running) {
            loads.add(loadsOfAll(reader));
        }
        return loads;
    }

    /** Reads all rows, checks them, and returns how many were no hits. */
    private int loadsOfAll(ServiceProcess reader) throws IOException {
        List<String> read = reader.ask("read " + ROWS);
        assertThat(read.get(1)).as("the rows in the cache of %s", reader).isEqualTo(firstRow + values);
        return Integer.parseInt(read.get(0));
    }
}
