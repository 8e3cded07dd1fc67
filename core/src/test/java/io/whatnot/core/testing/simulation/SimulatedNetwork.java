package io.whatnot.core.testing.simulation;

import com.google.protobuf.MessageLite;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.StreamFailure.Kind;
import io.whatnot.core.wire.Wire;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The wires of a simulated world. A stream is like TCP: its frames arrive in order and once, or the stream is broken,
 * which each end finds out when it does. Frames take time, lines break, stay half open, and are cut in one direction or
 * both; who reads slowly holds the sender back.
 *
 * <p>As in gRPC, the streams of one wire to one endpoint share a connection. If that connection swallows its bytes, new
 * streams are silent too, until {@link Wire#replaceConnection}. The wire of a node does that by itself, as {@code
 * SilenceCheck} does. There is no keep-alive, because it would come too late for a lock.
 */
public final class SimulatedNetwork {
    private static final long MILLI = 1_000_000;
    private static final long FORWARDING_NANOS_MAX = 150 * MILLI;
    /** So many frames may be on their way before the stream is not ready any more. */
    private static final int WINDOW = 24;

    /** After this time, an attempt to connect to a silent address fails. */
    private static final long CONNECT_NANOS_MAX = 20_000 * MILLI;

    private static final long SILENCE_CHECK_NANOS = 1_100 * MILLI;

    private static final StreamFailure BROKEN = new StreamFailure(Kind.UNREACHABLE, "the line broke");
    private static final StreamFailure EXPIRED = new StreamFailure(Kind.UNAUTHENTICATED, "the token has expired");

    private record Host(SimulatedProcess process, Engine engine, TimeChecker times) {}

    /** The ends of a connection that streams share. */
    private record Flow(SimulatedProcess client, String endpoint) {}

    private enum FlowState {
        WORKS,
        SWALLOWS
    }

    private record Link(String from, String to) implements Comparable<Link> {
        @Override
        public int compareTo(Link other) {
            int byFrom = from.compareTo(other.from);
            return byFrom != 0 ? byFrom : to.compareTo(other.to);
        }
    }

    private final Simulation simulation;
    private final SplittableRandom chance;
    private final Map<String, Host> hosts = new TreeMap<>();
    private final Set<Line<?, ?>> lines = new LinkedHashSet<>();
    private final Map<Link, Long> cutUntil = new TreeMap<>();
    private final Map<String, Long> slowUntil = new TreeMap<>();
    private final Map<String, Long> slowBy = new TreeMap<>();
    private final Map<Flow, FlowState> flows = new LinkedHashMap<>();
    /** Addresses that never answer while no node listens there. Other unused addresses refuse a connection at once. */
    private final Set<String> silentAddresses = new TreeSet<>();

    private final Map<String, Long> credentialsLateUntil = new TreeMap<>();
    private final String user;
    private int nodesEver;
    private long frames;
    private long lastLine;
    private long handshakeNanosMax;
    private long distanceNanos;

    /**
     * A network of nobody.
     *
     * @param user whom all clients have shown to be; empty if they have shown nothing
     */
    public SimulatedNetwork(Simulation simulation, String user) {
        this.user = user;
        this.simulation = simulation;
        this.chance = simulation.chance();
    }

    // ---- who is there

    /** Returns a name that no node of any cluster has had. */
    String newNodeName() {
        return "n" + ++nodesEver;
    }

    private static boolean isNode(String name) {
        return name.startsWith("n");
    }

    /** A node can be reached from now on. */
    void listen(String endpoint, SimulatedProcess process, Engine engine, TimeChecker times) {
        hosts.put(endpoint, new Host(process, engine, times));
    }

    /** A process has died: the other ends of its lines find out sooner or later. */
    public void died(SimulatedProcess process) {
        flows.entrySet()
                .removeIf(flow -> flow.getKey().client == process
                        || (flow.getValue() == FlowState.WORKS && isAt(process, flow.getKey().endpoint)));
        hosts.values().removeIf(host -> host.process == process);
        for (Line<?, ?> line : List.copyOf(lines)) {
            if (line.client == process || line.server == process) {
                line.sever(chance.nextInt(4) == 0);
            }
        }
    }

    private boolean isAt(SimulatedProcess process, String endpoint) {
        Host host = hosts.get(endpoint);
        return host != null && host.process == process;
    }

    /** How many frames have arrived. */
    public long frames() {
        return frames;
    }

    /**
     * A client's connection to a node, over which requests go.
     *
     * @param number of this connection, and of no other
     * @param node the name of the node
     */
    public record Connection(long number, String node) {}

    /** The one connection over which a client has its requests answered; null if it has none that works, or several. */
    public @Nullable Connection connection(SimulatedProcess client) {
        Line<?, ?> found = null;
        for (Line<?, ?> line : lines) {
            if (line.client == client && line.isControl && !line.toServer.over) {
                if (found != null) {
                    return null;
                }
                found = line;
            }
        }
        return found == null || !found.works() ? null : new Connection(found.number, found.toServer.toName);
    }

    /** How many lines are not known to be over by both ends. */
    public int lines() {
        return lines.size();
    }

    // ---- faults

    /** Nothing gets from one to the other for a while. */
    public void cut(String from, String to, long forNanos) {
        cutUntil.merge(new Link(from, to), simulation.nanos() + forNanos, Math::max);
    }

    /** All present connections that the process has opened swallow their bytes, as if a NAT forgot them. */
    public void swallow(SimulatedProcess client) {
        swallow(flow -> flow.client == client);
    }

    /** The machine at an address is gone: its connections, and attempts to open new ones, get no answer. */
    public void silence(String endpoint) {
        silentAddresses.add(endpoint);
        swallow(flow -> flow.endpoint.equals(endpoint));
    }

    private void swallow(Predicate<Flow> affected) {
        flows.replaceAll((flow, state) -> affected.test(flow) ? FlowState.SWALLOWS : state);
        lines.stream().filter(line -> affected.test(line.flow)).forEach(Line::swallow);
    }

    /** The client's token expires, and the next one is late. Until then, all nodes refuse the client. */
    public void delayCredentials(SimulatedProcess client, long forNanos) {
        credentialsLateUntil.merge(client.name(), simulation.nanos() + forNanos, Math::max);
        for (Line<?, ?> line : List.copyOf(lines)) {
            if (line.client == client && !line.doomed) {
                line.sever(false, EXPIRED);
            }
        }
    }

    /** From now on, opening a connection takes a random extra time, as a TLS handshake does. */
    public void slowDownHandshakes(long nanosMax) {
        handshakeNanosMax = nanosMax;
    }

    /** All cuts and delays are over, and whoever has a line that is broken finds out. */
    public void heal() {
        cutUntil.clear();
        slowUntil.clear();
        credentialsLateUntil.clear();
        flows.values().removeIf(state -> state == FlowState.SWALLOWS);
        List.copyOf(lines).forEach(Line::findOut);
    }

    /** Everything to and from somebody takes longer for a while. */
    public void slowDown(String name, long byNanos, long forNanos) {
        slowBy.put(name, byNanos);
        slowUntil.put(name, simulation.nanos() + forNanos);
    }

    /** A line breaks. */
    public void breakLine(int which, boolean halfOpen) {
        if (!lines.isEmpty()) {
            new ArrayList<>(lines).get(Math.floorMod(which, lines.size())).sever(halfOpen);
        }
    }

    /** All lines that a client has opened break. */
    public void breakLines(SimulatedProcess client) {
        lines.stream().filter(line -> line.client == client).forEach(line -> line.sever(false));
    }

    private boolean isCut(String from, String to) {
        Long until = cutUntil.get(new Link(from, to));
        return until != null && until > simulation.nanos();
    }

    /** From now on each frame between two hosts takes this time. A process named {@code at-NODE} is on the host of that node. */
    public void spread(long oneWayNanos) {
        distanceNanos = oneWayNanos;
    }

    private long delay(String from, String to) {
        if (distanceNanos != 0) {
            boolean isLocal = from.equals("at-" + to) || to.equals("at-" + from);
            return isLocal ? 1 : distanceNanos;
        }
        long delay = MILLI / 20 + chance.nextLong(chance.nextInt(16) == 0 ? 15 * MILLI : MILLI / 2);
        if (isNode(from) && isNode(to) && chance.nextInt(3) == 0) {
            // Nodes forward requests and answers to each other here; the log goes another way. So a follower can apply
            // an
            // entry long before, and long after, it gets the answer to the request that the entry carries out.
            delay += chance.nextLong(FORWARDING_NANOS_MAX);
        }
        return delay + slowness(from) + slowness(to);
    }

    private long slowness(String name) {
        Long until = slowUntil.get(name);
        return until == null || until <= simulation.nanos() ? 0 : slowBy.getOrDefault(name, 0L);
    }

    // ---- lines

    private Peer peer(SimulatedProcess process) {
        if (user.isEmpty()) {
            return Peer.HERE;
        }
        return isNode(process.name()) ? Peer.ofNode() : Peer.ofUser(user);
    }

    /** A process's way to the nodes. */
    public Wire wire(SimulatedProcess process) {
        return new Wire() {
            @Override
            public FrameStream<V1.ControlFrame> control(String endpoint, FrameListener<V1.ControlReply> listener) {
                Peer peer = peer(process);
                return connect(process, endpoint, true, listener, engine -> stream -> engine.control(stream, peer));
            }

            @Override
            public FrameStream<V1.WatchFrame> watch(String endpoint, FrameListener<V1.WatchReply> listener) {
                Peer peer = peer(process);
                return connect(process, endpoint, false, listener, engine -> stream -> engine.watch(stream, peer));
            }

            @Override
            public CompletableFuture<V1.StatusReply> status(String endpoint) {
                Host host = hosts.get(endpoint);
                return host == null
                        ? CompletableFuture.failedFuture(new IllegalStateException("nobody is there"))
                        : CompletableFuture.completedFuture(host.engine.status().build());
            }

            @Override
            public void replaceConnection(String endpoint) {
                simulation.say(() -> process + " replaces its connection to " + endpoint);
                flows.remove(new Flow(process, endpoint));
            }

            @Override
            public void close() {
                // lines are closed by whoever opened them
            }
        };
    }

    private <Q extends MessageLite, P extends MessageLite> FrameStream<Q> connect(
            SimulatedProcess client,
            String endpoint,
            boolean isControl,
            FrameListener<P> listener,
            Function<Engine, Function<FrameStream<P>, FrameListener<Q>>> serve) {
        Host host = hosts.get(endpoint);
        Flow flow = new Flow(client, endpoint);
        Line<Q, P> line = new Line<>(flow, host, isControl, listener);
        lines.add(line);
        if (flows.get(flow) == FlowState.SWALLOWS) {
            line.swallow();
            return line.toServer;
        }
        if (host == null) {
            if (silentAddresses.contains(endpoint)) {
                line.swallow();
                simulation.after(CONNECT_NANOS_MAX, () -> line.sever(false));
            } else {
                line.sever(false);
            }
            return line.toServer;
        }
        String node = host.process.name();
        if (isCut(client.name(), node) || isCut(node, client.name())) {
            line.fallSilent();
            return line.toServer;
        }
        flows.put(flow, FlowState.WORKS);
        if (credentialsLateUntil.getOrDefault(client.name(), 0L) > simulation.nanos()) {
            line.sever(false, EXPIRED);
            return line.toServer;
        }
        long arrives = simulation.nanos() + delay(client.name(), node);
        if (handshakeNanosMax > 0) {
            arrives += chance.nextLong(handshakeNanosMax);
        }
        line.toServer.lastArrivalNanos = arrives;
        host.process.after(arrives - simulation.nanos(), () -> line.accept(serve.apply(host.engine)));
        return line.toServer;
    }

    private final class Line<Q extends MessageLite, P extends MessageLite> {
        final Flow flow;
        final SimulatedProcess client;
        final SimulatedProcess server;
        final End<Q> toServer;
        final End<P> toClient;
        final long number = ++lastLine;
        final boolean isControl;
        private final @Nullable Host host;

        /** When each unanswered call was sent, by its id. */
        private final Map<Long, Long> sentNanos = new HashMap<>();

        private boolean severed;
        private boolean doomed;
        private boolean isChecked;

        Line(Flow flow, @Nullable Host host, boolean isControl, FrameListener<P> listener) {
            this.flow = flow;
            this.client = flow.client;
            this.isControl = isControl;
            this.host = host;
            this.server = host == null ? client : host.process;
            this.toServer = new End<>(this, client, server, client.name(), server.name());
            this.toClient = new End<>(this, server, client, server.name(), client.name());
            toServer.own = listener;
            toClient.receiver = listener;
            toServer.other = toClient;
            toClient.other = toServer;
        }

        void accept(Function<FrameStream<P>, FrameListener<Q>> serve) {
            if (severed || doomed || toServer.told) {
                return;
            }
            toClient.established = true;
            FrameListener<Q> listener = serve.apply(toClient);
            toServer.receiver = listener;
            toClient.own = listener;
            client.after(delay(toClient.fromName, toClient.toName), () -> {
                toServer.established = true;
                toServer.becomeReady();
            });
            toClient.becomeReady();
        }

        void sent(MessageLite frame) {
            if (frame instanceof V1.ControlFrame calls) {
                calls.getCallsList().forEach(call -> sentNanos.put(call.getId(), simulation.nanos()));
            }
        }

        void arrived(MessageLite frame) {
            if (frame instanceof V1.ControlReply reply && host != null) {
                for (V1.Answer answer : reply.getAnswersList()) {
                    long sent = Objects.requireNonNull(sentNanos.remove(answer.getId()));
                    if (answer.getTime() != 0) {
                        host.times.received(client.name(), sent, answer.getTime());
                    }
                }
            }
        }

        boolean works() {
            return toServer.established
                    && !severed
                    && !doomed
                    && !toClient.over
                    && !server.isStalled()
                    && !isCut(toServer.fromName, toServer.toName)
                    && !isCut(toServer.toName, toServer.fromName);
        }

        /** It breaks. The ends find out at once, or one of them much later. */
        void sever(boolean halfOpen) {
            sever(halfOpen, BROKEN);
        }

        void sever(boolean halfOpen, StreamFailure why) {
            if (severed) {
                return;
            }
            severed = true;
            loseFrames();
            boolean clientLate = halfOpen && chance.nextBoolean();
            toServer.tellClosedAfter(chance.nextLong(clientLate ? 8_000 * MILLI : 10 * MILLI), why);
            toClient.tellClosedAfter(chance.nextLong(halfOpen && !clientLate ? 8_000 * MILLI : 10 * MILLI), BROKEN);
            simulation.after(9_000 * MILLI, () -> lines.remove(this));
        }

        /** What was sent is lost, so nothing more arrives; somebody notices after some seconds. */
        void fallSilent() {
            loseFrames();
            if (!doomed) {
                doomed = true;
                simulation.after(1_000 * MILLI + chance.nextLong(6_000 * MILLI), () -> sever(false));
            }
        }

        /** Nothing more arrives. The node notices after some seconds, and the client never does. */
        void swallow() {
            loseFrames();
            if (!doomed && !severed) {
                doomed = true;
                toClient.tellClosedAfter(1_000 * MILLI + chance.nextLong(20_000 * MILLI), BROKEN);
            }
        }

        /** A node has sent something on a silent line. It gives the connection up if the peer answers on a new one. */
        void checkSilence() {
            if (isChecked || flows.get(flow) != FlowState.SWALLOWS) {
                return;
            }
            isChecked = true;
            client.after(SILENCE_CHECK_NANOS, () -> {
                isChecked = false;
                if (!hosts.containsKey(flow.endpoint)) {
                    checkSilence();
                } else if (flows.remove(flow, FlowState.SWALLOWS)) {
                    lines.stream().filter(line -> line.flow.equals(flow)).forEach(line -> line.sever(false));
                }
            });
        }

        private void loseFrames() {
            toServer.isSilent = true;
            toClient.isSilent = true;
            toServer.flying.clear();
            toClient.flying.clear();
        }

        /** Both ends learn at once of what has befallen it. */
        void findOut() {
            if (severed) {
                toServer.tellClosedAfter(chance.nextLong(10 * MILLI), BROKEN);
                toClient.tellClosedAfter(chance.nextLong(10 * MILLI), BROKEN);
            } else if (doomed) {
                sever(false);
            }
        }

        void overIfBothKnow() {
            if (toServer.told && toClient.told) {
                lines.remove(this);
            }
        }
    }

    /** The end of a line that sends frames of one kind. */
    private final class End<T extends MessageLite> implements FrameStream<T> {
        private final Line<?, ?> line;
        private final SimulatedProcess from;
        private final SimulatedProcess to;
        private final String fromName;
        private final String toName;
        private final Deque<T> flying = new ArrayDeque<>();
        private @Nullable FrameListener<T> receiver;
        private @Nullable FrameListener<?> own;
        private @Nullable End<?> other;
        private boolean established;
        private boolean isSilent;
        private boolean over;
        private boolean told;
        private boolean heldBack;
        private long lastArrivalNanos;

        End(Line<?, ?> line, SimulatedProcess from, SimulatedProcess to, String fromName, String toName) {
            this.line = line;
            this.from = from;
            this.to = to;
            this.fromName = fromName;
            this.toName = toName;
        }

        @Override
        public @Nullable Executor eventLoop() {
            return established ? from : null;
        }

        @Override
        public boolean isReady() {
            boolean ready = !over && established && flying.size() < WINDOW;
            heldBack |= !ready;
            return ready;
        }

        @Override
        public void send(T frame) {
            if (!over && isSilent && this == line.toServer && isNode(fromName)) {
                line.checkSilence();
            }
            if (over || isSilent) {
                return;
            }
            if (isCut(fromName, toName)) {
                line.fallSilent();
                return;
            }
            line.sent(frame);
            flying.add(frame);
            lastArrivalNanos = Math.max(lastArrivalNanos, simulation.nanos() + delay(fromName, toName));
            to.after(lastArrivalNanos - simulation.nanos(), this::arrive);
        }

        private void arrive() {
            T frame = flying.poll();
            FrameListener<T> at = receiver;
            if (frame == null || at == null || other == null || other.told || other.over) {
                return;
            }
            frames++;
            simulation.trace(Arrays.hashCode(frame.toByteArray()));
            line.arrived(frame);
            at.frame(frame);
            if (heldBack && flying.size() < WINDOW / 2) {
                becomeReady();
            }
        }

        private void becomeReady() {
            heldBack = false;
            from.after(0, () -> {
                FrameListener<?> listener = own;
                if (listener != null && !told && !over) {
                    listener.ready();
                }
            });
        }

        @Override
        public void close() {
            if (!over) {
                over = true;
                End<?> there = other;
                if (there != null && !isSilent) {
                    long left = Math.max(lastArrivalNanos - simulation.nanos(), delay(fromName, toName));
                    there.tellClosedAfter(left, StreamFailure.CLOSED);
                    tellClosedAfter(left + delay(toName, fromName), StreamFailure.CLOSED);
                }
            }
        }

        @Override
        public void fail(StreamFailure why) {
            if (over) {
                return;
            }
            over = true;
            End<?> there = other;
            if (there != null && !isSilent) {
                if (chance.nextBoolean()) {
                    flying.clear();
                }
                Kind kind = this == line.toServer || why.kind() == Kind.CLOSED ? Kind.UNREACHABLE : why.kind();
                long left = Math.max(lastArrivalNanos - simulation.nanos(), delay(fromName, toName));
                there.tellClosedAfter(left, new StreamFailure(kind, why.message()));
            }
            tellClosedAfter(0, new StreamFailure(Kind.UNREACHABLE, why.message()));
        }

        private void tellClosedAfter(long delayNanos, StreamFailure why) {
            from.after(delayNanos, () -> {
                if (told) {
                    return;
                }
                told = true;
                over = true;
                FrameListener<?> listener = own;
                if (listener != null) {
                    listener.closed(why);
                }
                line.overIfBothKnow();
            });
        }
    }
}
