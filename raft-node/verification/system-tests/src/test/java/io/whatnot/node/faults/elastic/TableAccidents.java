package io.whatnot.node.faults.elastic;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.core.model.Value;
import io.whatnot.node.faults.clients.Client;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Random;

/** What people do to the table of the peers. None of it may cost a lease. Each method returns what it did. */
final class TableAccidents {
    private static final String COPY = InstanceProcess.TABLE + "_copy";

    private final Stage stage;
    private final FaultyDatabase database;
    private final Random random;

    TableAccidents(Round round, Random random) {
        this.stage = round.stage();
        this.database = stage.fleet().database();
        this.random = random;
    }

    /** Again and again, so that a newcomer finds it empty. */
    String empty() throws IOException, InterruptedException {
        boolean hasRoom = stage.fleet().running().size() <= stage.plan().instancesMax();
        String newcomer = hasRoom ? stage.fleet().start().toString() : "nobody";
        int times = 5 + random.nextInt(20);
        for (int i = 0; i < times; i++) {
            database.run("delete from " + InstanceProcess.TABLE);
            Round.last(random, 100, 700);
        }
        Stage.await(InstanceProcess.FENCE, this::hasRecord);
        return times + " times, while " + newcomer + " starts";
    }

    private boolean hasRecord() {
        try {
            return database.record().hasGeneration();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String copy() throws IOException, InterruptedException {
        database.run("drop table if exists " + COPY);
        database.run(
                "create table " + COPY
                        + " (cluster_name varchar(63), name varchar(300), version bigint, content text, primary key (cluster_name, name))");
        database.run("insert into " + COPY + " select * from " + InstanceProcess.TABLE);
        try (NamespaceManager staging = NamespaceManager.builder()
                .cluster(Client.CLUSTER)
                .requestTimeout(Duration.ofSeconds(90))
                .withPeers(Peers.jdbc(database.withoutFaults()).table(COPY).host("127.0.0.1"))
                .withNodeSetting("insecure", "true")
                .build()) {
            Namespace probed = staging.namespace("probed");
            probed.put("/staging", Value.of("here"));
            if (probed.exists(ElasticNemesis.MARKER)) {
                stage.violated().accept("a copy of the table has its own cluster", "it shows the original's data");
            }
        }
        return "and an instance has run on the copy";
    }
}
