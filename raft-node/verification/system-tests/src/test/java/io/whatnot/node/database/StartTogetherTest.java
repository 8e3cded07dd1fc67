package io.whatnot.node.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.core.testing.FreePorts;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The first start needs no fence if all instances that can exist have answered, however many there are. */
@Timeout(180)
final class StartTogetherTest {
    private final List<NamespaceManager> instances = new ArrayList<>();

    @AfterEach
    void close() {
        instances.forEach(NamespaceManager::close);
    }

    @Test
    void threeInstancesThatSeeEachOtherBeforeAnyHasFoundedTheClusterDoNotWait() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:together;DB_CLOSE_DELAY=-1");
        try (Connection connection = database.getConnection();
                Statement sql = connection.createStatement()) {
            sql.execute("""
                    create table whatnot_peers (cluster_name varchar(63), name varchar(300), version bigint, content text,
                        primary key (cluster_name, name), constraint not_yet check (name <> 'record'))""");
            for (String endpoint : FreePorts.pairs(3)) {
                instances.add(NamespaceManager.builder()
                        .cluster("shop")
                        .withPeers(Peers.jdbc(database).fenceAfter(Duration.ofMinutes(10)))
                        .withAddress(endpoint)
                        .build());
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> count(sql) == 3);
            Thread.sleep(2_000); // until the attempts have failed that began before the third was listed

            sql.execute("alter table whatnot_peers drop constraint not_yet");
        }

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(instances)
                        .allSatisfy(
                                each -> assertThat(each.readiness().problem()).isEmpty()));
    }

    private static int count(Statement sql) throws SQLException {
        try (ResultSet rows = sql.executeQuery("select count(*) from whatnot_peers")) {
            rows.next();
            return rows.getInt(1);
        }
    }
}
