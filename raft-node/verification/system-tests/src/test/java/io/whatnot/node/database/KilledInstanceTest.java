package io.whatnot.node.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.util.DriverDataSource;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.client.internal.peers.JdbcDirectory;
import io.whatnot.core.platform.Platform;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.node.cluster.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An instance is killed, and the next starts on the same machine. Without a proof, it would wait for ten minutes. */
@Tag("slow")
@StartsProcesses
final class KilledInstanceTest extends Directories {
    private static final Duration USUAL_TIMEOUT = Duration.ofSeconds(30);

    /** Prints the record when it has a lock. Its arguments are the URL, the table, its endpoint, its fence and its time-out. */
    public static void main(String[] arguments) throws Exception {
        DataSource source = new DriverDataSource(arguments[0], null, new Properties(), "shop", TestDatabase.PASSWORD);
        Peers peers = Peers.jdbc(source).table(arguments[1]).fenceAfter(Duration.parse(arguments[3]));
        NamespaceManager.builder()
                .cluster("shop")
                .requestTimeout(Duration.parse(arguments[4]))
                .withPeers(peers)
                .withAddress(arguments[2])
                .build()
                .namespace("app")
                .lease("/job")
                .acquire();
        try (var files = Files.newDirectoryStream(Path.of(System.getProperty("java.io.tmpdir")), "whatnot-process-*")) {
            for (Path file : files) {
                Files.newInputStream(file).close(); // which frees the lock, and must prove nothing
            }
        }
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery("select content from " + arguments[1] + " where name = 'record'")) {
            row.next();
            System.out.println(row.getString(1) + "LOCKED");
        }
        Thread.currentThread().join();
    }

    @BeforeEach
    void useDatabase() throws InterruptedException {
        database.useOnce();
    }

    /** Another test's instance could take the default port after the kill, and would then rightly cause a recovery. */
    private NodeProcess start(String name) throws IOException {
        return start(name, temporary, Duration.ofMinutes(10), USUAL_TIMEOUT);
    }

    private NodeProcess start(String name, Path folder, Duration fence, Duration timeout) throws IOException {
        String url = database.kind == TestDatabase.Kind.H2
                ? "jdbc:h2:" + temporary.resolve("shop") + ";WRITE_DELAY=0"
                : database.url;
        return NodeProcess.start(
                temporary.resolve(name + ".log"),
                KilledInstanceTest.class,
                List.of("-Djava.io.tmpdir=" + folder),
                List.of(url, database.table, FreePorts.pairs(1).get(0), fence.toString(), timeout.toString()));
    }

    private static String recordOf(NodeProcess process) {
        await().atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> assertThat(process.output()).contains("LOCKED"));
        return process.output();
    }

    private static Platform.Identity identityOf(NodeProcess process) {
        return new Platform.Identity("", recordOf(process).replaceFirst("(?s).*evidence: \"(.*?)\".*", "$1"), "", "");
    }

    private Path fileOf(Platform.Identity process) {
        return temporary.resolve(process.evidence().split(" ", 2)[0]);
    }

    /** A new container has no proof. The fence takes longer than its first request may. */
    @Test
    void withoutItsFileTheFirstLockOfTheNextInstanceOutlastsTheWait() throws Exception {
        Duration fence = Duration.ofSeconds(25);
        try (NodeProcess killed = start("killed", temporary, fence, USUAL_TIMEOUT)) {
            recordOf(killed);
            killed.kill();
        }
        Path container = Files.createDirectory(temporary.resolve("container"));
        try (NodeProcess next = start("next", container, fence, Duration.ofSeconds(15))) {
            assertThat(recordOf(next))
                    .contains("these voters do not answer", "This wait ends in")
                    .doesNotContain("recovery_millis");
        }
    }

    @Test
    void itsFileStaysUntilTheRecordNoLongerNamesIt() throws Exception {
        Platform.Identity identity;
        try (NodeProcess killed = start("killed")) {
            identity = identityOf(killed);
            killed.kill();
        }
        JdbcDirectory leader = open(database.pool());
        Platform.RecordStore record = leader.recordOf("shop").orElseThrow();
        record.create("first"); // unless the killed one had the same database
        assertThat(leader.fateOf(identity).hasEnded()).isTrue();

        var outdated = record.read().orElseThrow();
        assertThat(record.replace(outdated, identity.evidence())).isTrue();
        assertThat(record.replace(outdated, "others")).isFalse();
        assertThat(fileOf(identity)).exists();

        assertThat(record.replace(record.read().orElseThrow(), "others")).isTrue();
        assertThat(fileOf(identity)).doesNotExist();
        assertThat(leader.fateOf(identity).hasEnded()).isTrue();
    }

    @Test
    void theLockOnItsFileProvesTheDeathButACopyOfTheFileDoesNot() throws Exception {
        JdbcDirectory witness = open(database.pool(), "mail", OWN);
        Platform.Identity identity;
        try (NodeProcess first = start("first")) {
            identity = identityOf(first);
            assertThat(witness.fateOf(identity).hasEnded()).isFalse();
            first.kill();
        }
        assertThat(witness.fateOf(identity).hasEnded()).isTrue();
        assertThat(witness.fateOf(witness.identify()).hasEnded()).isFalse();
        try (NodeProcess second = start("second")) {
            assertThat(recordOf(second)).doesNotContain("  number: 1\n", "recovery_millis");
            assertThat(fileOf(identity)).doesNotExist();
            identity = identityOf(second);
            second.kill();
        }
        assertThat(witness.fateOf(identity).hasEnded()).isTrue();

        Path file = fileOf(identity);
        Files.move(Files.copy(file, temporary.resolve("copy")), file, StandardCopyOption.REPLACE_EXISTING);
        assertThat(witness.fateOf(identity).hasEnded()).isFalse();
    }
}
