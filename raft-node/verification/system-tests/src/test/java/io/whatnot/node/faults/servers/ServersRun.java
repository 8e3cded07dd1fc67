package io.whatnot.node.faults.servers;

import io.whatnot.node.faults.FaultRun;
import io.whatnot.node.faults.checkers.FinalChecks;
import io.whatnot.node.faults.checkers.Judgement;
import io.whatnot.node.faults.clients.Certificates;
import io.whatnot.node.faults.clients.FaultyClients;
import io.whatnot.node.faults.clients.ProtectedCounters;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts and stops the processes of a run with servers. */
final class ServersRun {
    private static final int CLIENTS = 3;
    private static final Duration START = Duration.ofSeconds(60);

    private record ToNodes(FaultyNetwork network) implements FaultyClients.Ways {
        @Override
        public int clients() {
            return network.processes() - network.nodes();
        }

        @Override
        public List<String> flags(int client, Path folder) throws IOException {
            return network.nameFlags(network.nodes() + client, folder.resolve("c" + (client + 1) + ".hosts"));
        }

        @Override
        public String endpoints() {
            return IntStream.range(0, network.nodes())
                    .mapToObj(network::clientEndpoint)
                    .collect(Collectors.joining(","));
        }
    }

    private ServersRun() {}

    static FaultRun.Evidence play(ServersPlan plan, FaultRun run) throws IOException, InterruptedException {
        try (FaultyNetwork network = FaultyNetwork.of(plan.nodes(), plan.nodes() + CLIENTS, plan.seed());
                Certificates certificates = Certificates.use(
                        plan.secure(), run.folder().resolve("certificates"), network.hosts(), CLIENTS);
                ProtectedCounters counters = new ProtectedCounters(
                        network.spareAddress(), words -> run.violated("W3 a protected counter", words));
                FaultyCluster cluster = FaultyCluster.start(network, run.folder(), plan.log(), plan.etcd())) {
            run.say(certificates.summary());
            if (!cluster.await(START, () -> cluster.disturbance() == null)) {
                throw new IllegalStateException("the cluster does not come up: " + cluster.disturbance());
            }
            try (LeaderSampling sampling = LeaderSampling.start(network, run.leaders());
                    FaultyClients clients = FaultyClients.start(
                            new ToNodes(network), run.folder(), counters.endpoint(), plan.seed() + 1);
                    EtcdClients etcd = plan.etcd() ? EtcdClients.start(cluster, plan.seed() + 2) : null) {
                Nemesis nemesis = new Nemesis(
                        cluster, clients, run.losses(), plan.seed(), plan.faults(), run::violated, run::say);
                nemesis.run(plan.time());
                run.say("after a fault that left a majority up somebody could write again within "
                        + nemesis.writableMillisMax() + " ms");
                clients.stop().forEach(words -> run.violated("the end", words));
                if (etcd != null) {
                    run.say(etcd.conclude(run.folder(), run::violated));
                }
                run.say(sampling.summary());
                Map<String, FinalChecks.Connector> replicas = new TreeMap<>();
                IntStream.range(0, cluster.size())
                        .forEach(node -> replicas.put(FaultyNetwork.name(node), name -> cluster.connect(name, node)));
                Judgement.There there =
                        new FinalChecks(cluster::connect, replicas, run::violated, run::say).run(clients);
                run.say(counters.summary());
                return new FaultRun.Evidence(nemesis.faults(), clients.histories(), there);
            }
        }
    }
}
