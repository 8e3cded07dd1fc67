package io.whatnot.node.faults.elastic;

import io.whatnot.node.faults.FaultRun;
import io.whatnot.node.faults.checkers.FinalChecks;
import io.whatnot.node.faults.checkers.Judgement;
import io.whatnot.node.faults.clients.FaultyClients;
import io.whatnot.node.faults.clients.ProtectedCounters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Starts and stops the processes of a run with elastic members. Its clients outlive them. */
final class ElasticRun {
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

    private ElasticRun() {}

    static FaultRun.Evidence play(ElasticPlan plan, FaultRun run) throws IOException, InterruptedException {
        PlayedPlatform platform = new PlayedPlatform(plan.seed());
        List<Path> histories = new ArrayList<>();
        Map<ElasticFault, Integer> faults;
        Judgement.There there;
        try (ElasticNetwork network = new ElasticNetwork(plan.seed());
                ProtectedCounters counters = new ProtectedCounters(
                        network.newAddress(), words -> run.violated("W3 a protected counter", words));
                Fleet fleet = new Fleet(plan, run.folder(), network, platform, run::violated)) {
            for (int i = 0; i < Math.min(INSTANCES_AT_START, plan.instancesMax()); i++) {
                fleet.start();
            }
            ToService ways = new ToService(
                    network.service(),
                    Stream.generate(network::newAddress).limit(CLIENTS).toList());
            try (FaultyClients clients =
                    FaultyClients.start(ways, run.folder(), counters.endpoint(), plan.seed() + 1)) {
                Stage stage = new Stage(plan, network, platform, fleet, clients, ways.addresses(), run::violated);
                ElasticNemesis nemesis = new ElasticNemesis(stage, run.losses(), run::say);
                try {
                    there = finish(run, stage, nemesis.run());
                } catch (ElasticNemesis.Stuck e) {
                    run.violated("I14 the cluster works again", String.valueOf(e.getMessage()));
                    there = new Judgement.There(Map.of(), Set.of(), Map.of(), clients.generation() + 1);
                }
                faults = nemesis.faults();
                histories.addAll(clients.histories());
            }
            histories.addAll(fleet.histories());
            run.say(fleet.histories().size() + " instances ran");
            run.say(counters.summary());
        }
        Files.write(run.folder().resolve("records.txt"), platform.records());
        return new FaultRun.Evidence(faults, histories, there);
    }

    private static Judgement.There finish(FaultRun run, Stage stage, Census census)
            throws IOException, InterruptedException {
        for (FaultyInstance instance : census.instances()) {
            instance.process().tell("stop");
        }
        stage.clients().stop().forEach(words -> run.violated("the end", words));
        if (!Stage.await(
                STOP, () -> census.instances().stream().allMatch(each -> each.hasPrinted(InstanceProcess.STOPPED)))) {
            run.violated("I14 every call is answered", "not all of " + census.instances() + " end their workloads");
        }
        Map<String, FinalChecks.Connector> replicas = new TreeMap<>();
        Stream.concat(census.voters().stream(), census.learners().stream())
                .forEach(member -> replicas.put(member.toString(), name -> stage.connect(name, member)));
        return new FinalChecks(stage::connect, replicas, run::violated, run::say).run(stage.clients());
    }
}
