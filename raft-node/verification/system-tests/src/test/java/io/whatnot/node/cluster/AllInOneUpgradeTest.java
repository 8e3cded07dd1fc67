package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.testing.StartsProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Instances with whatnot-all of the latest release and of today are one cluster, with a lock, a topic and Hibernate's cache. */
@Tag("releases")
@Timeout(1_200)
@StartsProcesses
@SuppressWarnings("NullAway.Init")
final class AllInOneUpgradeTest {
    private static final ConditionFactory SOON =
            await().atMost(Duration.ofMinutes(3)).pollDelay(Duration.ZERO).pollInSameThread();

    @TempDir
    private Path folder;

    private final List<ServiceProcess> running = new ArrayList<>();
    private PeersDatabase database;
    private Path classes;
    private int products;
    private int count;

    @AfterEach
    void killAll() throws Exception {
        running.forEach(ServiceProcess::close);
        if (database != null) {
            database.close();
        }
    }

    @Test
    void bothVersionsReadWhatTheOtherWritesUnderALeaderOfEach() throws Exception {
        Jars released = Release.latest().jars();
        classes = new UserPrograms(Release.latest(), folder).compileAllInOneService();
        database = new PeersDatabase();

        ServiceProcess first = start(released);
        first.ask("create");
        ServiceProcess today = start(Jars.TODAY);
        check(first, today);

        first.stop();
        ServiceProcess again = start(released);
        check(today, again);

        aMarkHidesTheRowOfAStalledCommit(again, today);
        aMarkHidesTheRowOfAStalledCommit(today, again);
    }

    private ServiceProcess start(Jars jars) throws IOException {
        ServiceProcess instance = ServiceProcess.allInOne(jars, classes, database, folder, Duration.ofMinutes(2));
        running.add(instance);
        assertThat(Path.of(String.join(" ", instance.ask("jar")))).isEqualTo(jars.allInOne());
        instance.ask("subscribe");
        SOON.untilAsserted(
                () -> assertThat(String.join(" ", instance.ask("voters"))).contains(instance.endpoint));
        return instance;
    }

    private void check(ServiceProcess leader, ServiceProcess follower) throws IOException {
        assertThat(leader.ask("count")).startsWith(Integer.toString(++count));
        assertThat(follower.ask("count")).startsWith(Integer.toString(++count));
        exchangeMessages(leader, follower);
        eachWriteDropsWhatItChanges(leader, follower);
        eachWriteDropsWhatItChanges(follower, leader);
        writeAtOnce(leader, follower);
    }

    private void exchangeMessages(ServiceProcess one, ServiceProcess other) throws IOException {
        List<String> sent = new ArrayList<>();
        for (ServiceProcess publisher : List.of(one, other, other, one)) {
            String message = "message-" + count + "-" + sent.size();
            publisher.ask("publish " + message);
            sent.add(message);
        }
        for (ServiceProcess subscriber : List.of(one, other)) {
            SOON.untilAsserted(() -> assertThat(subscriber.ask("messages"))
                    .as("the messages of %s", subscriber)
                    .endsWith(sent.toArray(String[]::new))
                    .doesNotHaveDuplicates()
                    .doesNotContain("gap"));
        }
    }

    /** Both versions must compute the same hashes for entities, collections, natural ids and tables. */
    private void eachWriteDropsWhatItChanges(ServiceProcess writer, ServiceProcess reader) throws IOException {
        int id = products + 1;
        assertDropped(reader, "collection 0", products, writer, "add " + id + " code-" + id, ++products);
        assertDropped(reader, "entity " + id, 0, writer, "raise-all", 1);
        assertDropped(reader, "query " + id, 1, writer, "raise-all", 2);
        assertDropped(reader, "entity " + id, 2, writer, "raise " + id, 3);
        assertDropped(reader, "query " + id, 3, writer, "raise " + id, 4);
        assertDropped(reader, "natural-id code-" + id, id, writer, "rename " + id + " other-" + id, 0);
        writer.ask("add " + -id + " passing-" + id);
        assertDropped(reader, "collection 0", products + 1, writer, "take-off-shelf " + -id, products);
    }

    private static void assertDropped(
            ServiceProcess reader, String read, int before, ServiceProcess writer, String write, int after)
            throws IOException {
        SOON.untilAsserted(() -> assertThat(reader.ask("look " + read))
                .as("the statements and the result of %s in %s", read, reader)
                .containsExactly("0", Integer.toString(before)));
        writer.ask(write);
        assertThat(reader.ask("look " + read))
                .as("%s in %s, after %s in %s", read, reader, write, writer)
                .endsWith(Integer.toString(after));
    }

    private static void writeAtOnce(ServiceProcess one, ServiceProcess other) throws IOException {
        one.ask("keep-raising 1");
        other.ask("keep-raising 2");
        assertThat(one.ask("follow 2 30")).as("stale reads of %s", one).containsExactly("0");
        assertThat(other.ask("follow 1 30")).as("stale reads of %s", other).containsExactly("0");
        one.ask("stop-raising");
        other.ask("stop-raising");
    }

    private void aMarkHidesTheRowOfAStalledCommit(ServiceProcess writer, ServiceProcess reader) throws IOException {
        int id = products--;
        SOON.untilAsserted(() -> assertThat(reader.ask("look entity " + id)).startsWith("0"));
        int price = Integer.parseInt(reader.ask("look entity " + id).get(1));
        writer.ask("raise-and-stall " + id);
        assertThat(reader.ask("look entity " + id)).endsWith(Integer.toString(price + 1));
    }
}
