package io.whatnot.node.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A run with elastic members, and with clients that outlive them. */
final class ElasticRun implements Run {
    private static final int CLIENTS = 2;
    private static final int INSTANCES_AT_START = 3;
    /** The clients leave processor time for the instances that start. */
    private static final int SLOWNESS = 8;

    private static final Duration STOP = Duration.ofSeconds(90);

    private record ToService(String endpoints, List<String> addresses) implements FaultyClients.Ways {
        @Override
        public int clients() {
            return addresses.size();
        }

        @Override
        public List<String> flags(int client, Path folder) {
            List<String> flags = new ArrayList<>(BoundSockets.flags(addresses.get(client)));
            flags.add("-Dorg.slf4j.simpleLogger.showDateTime=true");
            flags.add("-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS");
            return flags;
        }

        @Override
        public int slowness() {
            return SLOWNESS;
        }
    }

    private final ElasticPlan plan;
    private final Consumer<String> out;
    private final Losses losses = new Losses();
    private final Judgement judgement = new Judgement(losses);

    ElasticRun(ElasticPlan plan, Consumer<String> out) {
        this.plan = plan;
        this.out = out;
    }

    @Override
    public Path folder() {
        return plan.folder();
    }

    /** The guarantees that the run found violated. */
    Set<String> violatedGuarantees() {
        return judgement.violationsByGuarantee().keySet();
    }

    private synchronized void say(String line) {
        out.accept(line);
    }

    private synchronized void violated(String guarantee, String words) {
        out.accept("VIOLATION " + guarantee + ": " + words);
        judgement.violated(guarantee, words);
    }

    @Override
    public FaultsRun.Outcome run() throws IOException, InterruptedException {
        PlayedPlatform platform = new PlayedPlatform(plan.seed());
        List<Path> histories = new ArrayList<>();
        Map<ElasticFault, Integer> faults;
        Judgement.There there;
        try (ElasticNetwork network = new ElasticNetwork(plan.seed());
                ProtectedCounters counters = new ProtectedCounters(
                        network.newAddress(), words -> violated("W3 a protected counter", words));
                Fleet fleet = new Fleet(plan, network, platform, this::violated)) {
            for (int i = 0; i < Math.min(INSTANCES_AT_START, plan.instancesMax()); i++) {
                fleet.start();
            }
            ToService ways = new ToService(
                    network.service(),
                    Stream.generate(network::newAddress).limit(CLIENTS).toList());
            try (FaultyClients clients =
                    FaultyClients.start(ways, plan.folder(), counters.endpoint(), plan.seed() + 1)) {
                Stage stage = new Stage(plan, network, platform, fleet, clients, ways.addresses(), this::violated);
                ElasticNemesis nemesis = new ElasticNemesis(stage, losses, this::say);
                try {
                    there = finish(stage, nemesis.run());
                } catch (ElasticNemesis.Stuck e) {
                    violated("I14 the cluster works again", String.valueOf(e.getMessage()));
                    there = new Judgement.There(Map.of(), Set.of(), Map.of(), clients.generation() + 1);
                }
                faults = nemesis.faults();
                histories.addAll(clients.histories());
            }
            histories.addAll(fleet.histories());
            say("faults: " + faults);
            say(fleet.histories().size() + " instances ran; the cluster lost its memory " + losses.count() + " times");
            say(counters.summary());
        }
        Files.write(plan.folder().resolve("records.txt"), platform.records());
        judgement.read(histories);
        judgement.conclude(there);
        FaultsRun.Outcome outcome = FaultsRun.Outcome.of(
                judgement, faults.values().stream().mapToInt(Integer::intValue).sum(), out);
        judgement.violationsByGuarantee().forEach((guarantee, count) -> say(count + " violations of: " + guarantee));
        return outcome;
    }

    private Judgement.There finish(Stage stage, Census census) throws IOException, InterruptedException {
        for (FaultyInstance instance : census.instances()) {
            instance.process().tell("stop");
        }
        stage.clients().stop().forEach(words -> violated("the end", words));
        if (!Stage.await(
                STOP, () -> census.instances().stream().allMatch(each -> each.hasPrinted(InstanceProcess.STOPPED)))) {
            violated("I14 every call is answered", "not all of " + census.instances() + " end their workloads");
        }
        Map<String, FinalChecks.Connector> replicas = new TreeMap<>();
        Stream.concat(census.voters().stream(), census.learners().stream())
                .forEach(member -> replicas.put(member.toString(), name -> stage.connect(name, member)));
        return new FinalChecks(stage::connect, replicas, this::violated, this::say).run(stage.clients());
    }
}
