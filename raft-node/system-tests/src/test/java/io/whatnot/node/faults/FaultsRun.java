package io.whatnot.node.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** One run: a cluster, clients, faults for a while, then the judgement. */
final class FaultsRun implements Run {
    private static final int CLIENTS = 3;
    private static final Duration START = Duration.ofSeconds(60);

    /**
     * What is to be run.
     *
     * @param time for how long faults are inflicted
     * @param seed all chance of the faults; what happens besides is up to the machine
     * @param secure whether with TLS and access control
     * @param etcd whether clients of etcd's API work beside the others
     * @param folder everything that the run leaves behind
     */
    record Plan(
            Duration time,
            long seed,
            int nodes,
            FaultyCluster.LogKept log,
            List<Fault> faults,
            boolean secure,
            boolean etcd,
            Path folder) {}

    /**
     * What came of it.
     *
     * @param summary the last line
     * @param violations the first of them
     */
    record Outcome(
            long operations,
            int faults,
            double unknownPercent,
            long violationCount,
            List<String> violations,
            String summary) {
        /** Prints the judgement, and sums it up. */
        static Outcome of(Judgement judgement, int faults, Consumer<String> out) {
            judgement.summary().forEach(out);
            judgement.violations().forEach(words -> out.accept("VIOLATION " + words));
            String summary = String.format(
                    Locale.ROOT,
                    "operations=%d faults=%d unknown=%.2f%% violations=%d",
                    judgement.operations(),
                    faults,
                    judgement.unknownPercent(),
                    judgement.violationCount());
            return new Outcome(
                    judgement.operations(),
                    faults,
                    judgement.unknownPercent(),
                    judgement.violationCount(),
                    judgement.violations(),
                    summary);
        }
    }

    private final Plan plan;
    private final Consumer<String> out;
    private final Losses losses = new Losses();
    private final Leaders leaders = new Leaders();
    private final Judgement judgement = new Judgement(losses, leaders);

    FaultsRun(Plan plan, Consumer<String> out) {
        this.plan = plan;
        this.out = out;
    }

    private synchronized void violated(String guarantee, String words) {
        out.accept("VIOLATION " + guarantee + ": " + words);
        judgement.violated(guarantee, words);
    }

    @Override
    public Path folder() {
        return plan.folder();
    }

    @Override
    public Outcome run() throws IOException, InterruptedException {
        List<Path> histories;
        int faults;
        Judgement.There there;
        try (FaultyNetwork network = FaultyNetwork.of(plan.nodes(), plan.nodes() + CLIENTS, plan.seed());
                Certificates certificates =
                        Certificates.use(plan.secure(), plan.folder().resolve("certificates"), network);
                ProtectedCounters counters = new ProtectedCounters(
                        network.spareAddress(), words -> violated("W3 a protected counter", words));
                FaultyCluster cluster = FaultyCluster.start(network, plan.folder(), plan.log(), plan.etcd())) {
            out.accept(certificates.summary());
            if (!cluster.await(START, () -> cluster.disturbance() == null)) {
                throw new IllegalStateException("the cluster does not come up: " + cluster.disturbance());
            }
            try (LeaderSampling sampling = LeaderSampling.start(network, leaders);
                    FaultyClients clients =
                            FaultyClients.start(network, plan.folder(), counters.endpoint(), plan.seed() + 1);
                    EtcdClients etcd = plan.etcd() ? EtcdClients.start(cluster, plan.seed() + 2) : null) {
                Nemesis nemesis =
                        new Nemesis(cluster, clients, losses, plan.seed(), plan.faults(), this::violated, out);
                nemesis.run(plan.time());
                faults = nemesis.faults();
                out.accept(nemesis.summary());
                out.accept("after a fault that left a majority up somebody could write again within "
                        + nemesis.writableMillisMax() + " ms; the cluster lost its memory " + losses.count()
                        + " times");
                clients.stop().forEach(words -> violated("the end", words));
                if (etcd != null) {
                    out.accept(etcd.conclude(plan.folder(), this::violated));
                }
                out.accept(sampling.summary());
                Map<String, FinalChecks.Connector> replicas = new TreeMap<>();
                IntStream.range(0, cluster.size())
                        .forEach(node -> replicas.put(FaultyNetwork.name(node), name -> cluster.connect(name, node)));
                there = new FinalChecks(cluster::connect, replicas, this::violated, out).run(clients);
                histories = clients.histories();
                out.accept(counters.summary());
            }
        }
        judgement.read(histories);
        judgement.conclude(there);
        return Outcome.of(judgement, faults, out);
    }
}
