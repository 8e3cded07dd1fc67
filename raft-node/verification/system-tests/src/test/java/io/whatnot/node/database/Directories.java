package io.whatnot.node.database;

import io.whatnot.client.internal.peers.JdbcDirectory;
import io.whatnot.client.internal.peers.JdbcPeers;
import io.whatnot.client.internal.peers.PeersContext;
import io.whatnot.core.embedded.RestorableStore;
import io.whatnot.core.wire.ClusterSecret;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

/** Directories of one table, without a cluster. Their clock can skip time. */
@Timeout(120)
abstract class Directories {
    static final String OWN = "127.0.0.1:7400";

    final TestDatabase database;
    final List<JdbcDirectory> opened = new CopyOnWriteArrayList<>();
    private final Queue<SubstituteLoggingEvent> events = new ConcurrentLinkedQueue<>();
    private final AtomicLong skippedNanos = new AtomicLong();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path temporary;

    Directories() {
        try {
            database = new TestDatabase();
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    @AfterEach
    void close() throws SQLException {
        opened.forEach(JdbcDirectory::close);
        database.close();
    }

    JdbcDirectory open(DataSource source, String cluster, String endpoint) {
        PeersContext context = new PeersContext(
                task -> new Thread(task).start(),
                new SecureRandom(),
                () -> System.nanoTime() + skippedNanos.get(),
                new SubstituteLogger("peers", events, false),
                temporary);
        JdbcDirectory directory =
                ((JdbcPeers) database.peers(source)).open(cluster, endpoint, 0, ClusterSecret.create(cluster), context);
        opened.add(directory);
        return directory;
    }

    JdbcDirectory open(DataSource source) {
        return open(source, "shop", OWN);
    }

    static RestorableStore recordOf(JdbcDirectory directory) {
        return (RestorableStore) directory.recordOf("shop").orElseThrow();
    }

    void skip(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
    }

    List<String> warnings() {
        return events.stream()
                .map(event -> MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray()))
                .toList();
    }
}
