package io.whatnot.core.testing.simulation;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.protocol.CommonCodec;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.Poison;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.rules.TtlBounds;
import io.whatnot.core.state.session.Session;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.StreamFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The nodes of a simulated cluster: real engines over a {@link SimulatedLog} and a {@link SimulatedNetwork}. */
public final class SimulatedCluster {
    /** Of the log. */
    public static final long ELECTION_MILLIS = 500;

    /** The name of the cluster that clients expect. */
    public static final String NAME = "simulated";

    private static final long MILLI = 1_000_000;
    private static final String NAMESPACE = "n";
    /** One session that is ended when somebody tries to, and one that runs out. */
    public static final long POISON_TTL = 3_600_000;

    private static final long POISON_THAT_RUNS_OUT = 7_000;

    private static final class Node {
        final SimulatedProcess process;
        final Engine engine;

        @Nullable
        KeyService keys;

        Node(SimulatedProcess process, Engine engine) {
            this.process = process;
            this.engine = engine;
        }
    }

    private final Simulation simulation;
    private final SplittableRandom chance;
    private final Violations violations;
    private final Witness witness;
    private final TimeChecker times;
    private final SimulatedNetwork network;
    private final SimulatedLog log;
    private final Settings settings;
    private final List<String> names = new ArrayList<>();
    /** Where each node listens, or will listen when it starts. */
    private final Map<String, String> addresses = new LinkedHashMap<>();
    /** Members that are only reported to clients; nothing answers at their addresses. */
    private final List<String> learners = new ArrayList<>();

    private final Map<String, Node> nodes = new TreeMap<>();
    private long leaderlessSinceNanos;
    private int learnersEver;
    private boolean destroyed;

    private record Settings(String name, double drift, int historyEventsMax, String user) {}

    /**
     * A cluster that has just been founded.
     *
     * @param size how many nodes
     * @param drift by how much the rate of a node's clock may be off the true one's
     * @param historyEventsMax how many events of a namespace a node keeps for watchers
     * @param user whom all clients have shown to be, who may do everything at first; empty for no access control
     */
    public SimulatedCluster(
            Simulation simulation, Violations violations, int size, double drift, int historyEventsMax, String user) {
        this(
                simulation,
                violations,
                new SimulatedNetwork(simulation, user),
                endpoints(size),
                new Settings(NAME, drift, historyEventsMax, user),
                poisoned(user),
                null);
    }

    /** A cluster that has just been founded, and has no sessions. */
    public static SimulatedCluster empty(Simulation simulation, Violations violations, int size, double drift) {
        return new SimulatedCluster(
                simulation,
                violations,
                new SimulatedNetwork(simulation, ""),
                endpoints(size),
                new Settings(NAME, drift, 1_000, ""),
                new NamespaceStateMachine().state(),
                null);
    }

    private static List<String> endpoints(int size) {
        return IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i + ":1").toList();
    }

    private static State poisoned(String user) {
        return Poison.found(user, NAMESPACE, POISON_TTL, POISON_THAT_RUNS_OUT);
    }

    private SimulatedCluster(
            Simulation simulation,
            Violations violations,
            SimulatedNetwork network,
            List<String> endpoints,
            Settings settings,
            State founding,
            SimulatedLog.@Nullable Disks disks) {
        this.simulation = simulation;
        this.chance = simulation.chance();
        this.violations = violations;
        this.settings = settings;
        this.witness = new Witness(simulation, founding, violations);
        this.times = new TimeChecker(violations, 1 + settings.drift);
        witness.show(times);
        this.network = network;
        this.log = new SimulatedLog(simulation, endpoints.size(), founding, witness);
        endpoints.forEach(endpoint -> addresses.put(network.newNodeName(), endpoint));
        names.addAll(addresses.keySet());
        if (disks != null) {
            log.reformFrom(disks, names);
        }
        this.leaderlessSinceNanos = simulation.nanos();
        names.forEach(this::start);
        lookAfterLeadership();
    }

    /** Founds another cluster in the same network, with one node at each of the endpoints, which must be free. */
    public SimulatedCluster another(String name, List<String> endpoints) {
        simulation.say(() -> "a cluster \"" + name + "\" is founded at " + endpoints);
        return new SimulatedCluster(
                simulation,
                violations,
                network,
                endpoints,
                new Settings(name, settings.drift, settings.historyEventsMax, settings.user),
                poisoned(settings.user),
                null);
    }

    /** All nodes die, and start again with nothing but their metadata. Returns the cluster that they then are. */
    public SimulatedCluster afterLossOfMemory() {
        return reform(
                new NamespaceStateMachine().state(),
                names.stream().map(log::storedTtlMillis).toList());
    }

    /** Only one node is left, with its metadata and perhaps its state. New nodes take the places of the others. */
    public SimulatedCluster afterForcedQuorum(String survivor) {
        State kept =
                chance.nextBoolean() ? Objects.requireNonNull(state(survivor)) : new NamespaceStateMachine().state();
        boolean servesKeys = nodes.values().stream().anyMatch(node -> node.keys != null);
        long ttlMillis = Math.max(log.storedTtlMillis(survivor), TtlBounds.unknownMillis(servesKeys));
        return reform(
                kept,
                names.stream()
                        .map(name -> name.equals(survivor) ? ttlMillis : 0)
                        .toList());
    }

    private SimulatedCluster reform(State kept, List<Long> ttlsMillis) {
        simulation.say(() -> "the cluster falls back to revision " + kept.revision() + ", with the ttls " + ttlsMillis);
        destroy();
        return new SimulatedCluster(
                simulation, violations, network, endpoints(), settings, kept, log.disks(ttlsMillis));
    }

    /** What every node should have. */
    public Witness witness() {
        return witness;
    }

    /** The wires. */
    public SimulatedNetwork network() {
        return network;
    }

    /** The log. */
    public SimulatedLog log() {
        return log;
    }

    /** The names of all nodes. */
    public List<String> names() {
        return List.copyOf(names);
    }

    /** The present addresses of all nodes. */
    public List<String> endpoints() {
        return List.copyOf(addresses.values());
    }

    /** The present address of a node. */
    public String endpoint(String name) {
        return Objects.requireNonNull(addresses.get(name));
    }

    /** The name of one of the nodes. */
    public String name(int which) {
        return names.get(Math.floorMod(which, names.size()));
    }

    /** A node's process; null if it is down. */
    public @Nullable SimulatedProcess process(String name) {
        Node node = nodes.get(name);
        return node == null ? null : node.process;
    }

    /** The leader's process; null if there is none. */
    public @Nullable SimulatedProcess leader() {
        String name = log.leader();
        return name == null ? null : process(name);
    }

    /** What a node says of itself; null if it is down. */
    public V1.@Nullable StatusReply status(String name) {
        Node node = nodes.get(name);
        return node == null ? null : node.engine.status().build();
    }

    /** What a node's state is; null if it is down. */
    public @Nullable State state(String name) {
        Node node = nodes.get(name);
        return node == null ? null : node.engine.state();
    }

    /** The way into a node's key namespace, which the first call opens; null if the node is down. */
    public @Nullable KeyService keys(String name, String namespace) {
        Node node = nodes.get(name);
        if (node != null && node.keys == null) {
            node.keys = node.engine.keys(namespace);
        }
        return node == null ? null : node.keys;
    }

    // ---- nodes come and go

    /** A node starts, or starts again. */
    public void start(String name) {
        if (nodes.containsKey(name)) {
            return;
        }
        simulation.say(() -> name + " starts");
        SimulatedProcess process =
                new SimulatedProcess(simulation, name, 1 + settings.drift * (2 * chance.nextDouble() - 1));
        Engine engine = new Engine(
                new Engine.Options(
                        settings.name, endpoint(name), ELECTION_MILLIS, FeatureLevel.NEWEST, settings.historyEventsMax),
                log.open(name, endpoint(name), process),
                process,
                process,
                process,
                network.wire(process));
        engine.plant(SimulatedCluster::failAtSomeEntries);
        nodes.put(name, new Node(process, engine));
        network.listen(endpoint(name), process, engine, times);
        engine.start();
        reportMembers();
    }

    private void reportMembers() {
        List<String> members =
                Stream.concat(addresses.values().stream(), learners.stream()).toList();
        List<String> early = names.size() <= 3 ? endpoints() : List.of();
        nodes.values()
                .forEach(node -> node.process.after(0, () -> {
                    node.engine.members(members);
                    node.engine.earlyMembers(early);
                }));
    }

    /**
     * On all nodes the same observer fails at the same entry, for a bug goes by the data. The time is part of what decides,
     * since many entries in a row can leave the revision as it is, and no client could make progress while all of them fail.
     */
    private static void failAtSomeEntries(String observer, Applied applied) {
        if (applied.timeMillis() > 0
                && Math.floorMod(Objects.hash(observer, applied.revision(), applied.timeMillis()) * 31, 301) == 0) {
            throw new IllegalStateException("planted: " + observer + " fails at revision " + applied.revision());
        }
    }

    /** A node dies, unless too few would be left. */
    public boolean kill(String name) {
        if (!canSpare(name)) {
            return false;
        }
        stop(name);
        return true;
    }

    private boolean canSpare(String name) {
        return nodes.containsKey(name) && nodes.size() - 1 > names.size() / 2;
    }

    private void stop(String name) {
        simulation.say(() -> name + " dies");
        Node node = Objects.requireNonNull(nodes.remove(name));
        node.process.die();
        log.gone(name);
        network.died(node.process);
    }

    /**
     * A node dies, unless too few would be left. It has the new address when it starts again.
     *
     * @param silently whether its machine is gone too, so that the old address swallows connections
     */
    public boolean move(String name, String endpoint, boolean silently) {
        if (!canSpare(name)) {
            return false;
        }
        simulation.say(() -> name + " moves to " + endpoint + (silently ? ", silently" : ""));
        if (silently) {
            network.silence(endpoint(name));
        }
        stop(name);
        addresses.put(name, endpoint);
        return true;
    }

    /** A learner joins, and leaves for ever after a while. Its address swallows connections. */
    public void addPassingLearner(long forNanos) {
        String endpoint = "learner" + ++learnersEver + ":1";
        network.silence(endpoint);
        learners.add(endpoint);
        reportMembers();
        simulation.after(forNanos, () -> {
            simulation.say(() -> endpoint + " leaves");
            learners.remove(endpoint);
            reportMembers();
        });
    }

    /** All nodes die for ever. */
    public void destroy() {
        destroyed = true;
        List.copyOf(nodes.keySet()).forEach(this::stop);
    }

    /**
     * Somebody sends a command that throws, and goes on until it is told so, at whatever node.
     *
     * @param answered told when it is, with whether the answer was INTERNAL
     */
    public void poison(Consumer<Boolean> answered) {
        new Pill(answered).swallow();
    }

    /** A client of the poisoned session that closes it. */
    private final class Pill implements FrameListener<V1.ControlReply> {
        private final SimulatedProcess process = new SimulatedProcess(simulation, "pill", 1);
        private final Consumer<Boolean> answered;
        private @Nullable FrameStream<V1.ControlFrame> stream;
        private boolean done;

        Pill(Consumer<Boolean> answered) {
            this.answered = answered;
        }

        void swallow() {
            if (done) {
                return;
            }
            long session = 0;
            for (OrderedMap.Entry<Long, Session> each :
                    witness.state().sessions().all()) {
                if (each.value().secret().equals(Poison.secret(POISON_TTL))) {
                    session = each.key();
                }
            }
            if (stream != null) {
                stream.fail(new StreamFailure(StreamFailure.Kind.CLOSED, "another try"));
            }
            stream = network.wire(process).control(endpoint(name(chance.nextInt(names.size()))), this);
            Request close = new Request(session, 2, 2, List.of(), "", new SessionCommand.Close());
            stream.send(V1.ControlFrame.newBuilder()
                    .setHello(V1.Hello.newBuilder().setClient("pill"))
                    .addCalls(V1.Call.newBuilder()
                            .setId(1)
                            .setAttach(V1.Attach.newBuilder()
                                    .setSession(session)
                                    .setSecret(CommonCodec.encode(Poison.secret(POISON_TTL)))))
                    .addCalls(V1.Call.newBuilder().setId(2).setRequest(RequestCodec.encode(close)))
                    .build());
            process.schedule(700, this::swallow);
        }

        @Override
        public void frame(V1.ControlReply frame) {
            for (V1.Answer answer : frame.getAnswersList()) {
                if (answer.getId() == 2 && !done && !isLater(answer.getResult())) {
                    done = true;
                    answered.accept(answer.getResult().hasRefused()
                            && answer.getResult().getRefused().getCode() == V1.ErrorCode.INTERNAL);
                    if (stream != null) {
                        stream.close();
                    }
                }
            }
        }

        private boolean isLater(V1.Result result) {
            V1.ErrorCode code = result.getRefused().getCode();
            return code == V1.ErrorCode.UNAVAILABLE
                    || code == V1.ErrorCode.RATE_LIMITED
                    || code == V1.ErrorCode.UNAUTHENTICATED;
        }

        @Override
        public void ready() {
            // everything was sent at once
        }

        @Override
        public void closed(StreamFailure why) {
            // it is tried again anyway
        }
    }

    /** As Raft does: when nobody leads for an election time-out, somebody is elected. */
    private void lookAfterLeadership() {
        if (destroyed) {
            return;
        }
        simulation.after(50 * MILLI, () -> {
            SimulatedProcess leader = leader();
            boolean led = leader != null && !leader.isStalled() && log.canCommit();
            if (led) {
                leaderlessSinceNanos = simulation.nanos();
            } else if (simulation.nanos() - leaderlessSinceNanos
                    > ELECTION_MILLIS * MILLI + chance.nextLong(200 * MILLI)) {
                log.elect(chance.nextInt(), false);
            }
            lookAfterLeadership();
        });
    }

    /** Whether every node is up, has applied everything, and there is a leader that knows it is. */
    public boolean isCalm() {
        return nodes.size() == names.size()
                && log.isLed()
                && names.stream().allMatch(name -> log.applied(name) == log.committed());
    }

    /** Requires that all nodes have the same, when they are calm (I13). */
    public void compareAll() {
        for (String name : names) {
            Node node = nodes.get(name);
            if (node != null && log.applied(name) == log.committed()) {
                witness.compare(name, node.engine.state());
            } else {
                violations.add("I13 replicas are equal", name + " is not where the others are, though all is calm");
            }
        }
    }
}
