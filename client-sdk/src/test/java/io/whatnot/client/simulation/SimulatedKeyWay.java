package io.whatnot.client.simulation;

import io.whatnot.core.engine.keys.KeyCaller;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.engine.keys.KeyWatchRequest;
import io.whatnot.core.engine.keys.KeyWatchSink;
import io.whatnot.core.engine.keys.KeyWatchStream;
import io.whatnot.core.engine.keys.SharedChange;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyQuery;
import io.whatnot.core.model.Result;
import io.whatnot.core.testing.etcd.KeyEvent;
import io.whatnot.core.testing.etcd.KeyWay;
import io.whatnot.core.testing.etcd.WatchNews;
import io.whatnot.core.testing.simulation.SimulatedCluster;
import io.whatnot.core.testing.simulation.SimulatedProcess;
import io.whatnot.core.testing.simulation.Simulation;
import io.whatnot.core.testing.simulation.Violations;
import io.whatnot.core.wire.Peer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An etcd client's way to the {@link KeyService} of each node. Messages take their time, and may be cut off. */
final class SimulatedKeyWay implements KeyWay {
    private static final long MILLI = 1_000_000;

    private final Simulation simulation;
    private final Violations violations;
    private final Supplier<SimulatedCluster> cluster;
    private final SplittableRandom chance;
    private final KeyCaller caller;
    private long cutUntilNanos;
    private long slowUntilNanos;

    SimulatedKeyWay(Simulation simulation, Violations violations, Supplier<SimulatedCluster> cluster, int number) {
        this.simulation = simulation;
        this.violations = violations;
        this.cluster = cluster;
        this.chance = simulation.chance();
        this.caller = new KeyCaller(Peer.HERE, number, chance.nextInt(3) == 0);
    }

    /** For a while, a connection breaks silently as soon as it carries a message. */
    void cut(long forNanos) {
        cutUntilNanos = simulation.nanos() + forNanos;
    }

    /** For a while, the watches have room for only one response at a time. */
    void readSlowly(long forNanos) {
        slowUntilNanos = simulation.nanos() + forNanos;
    }

    @Override
    public int nodes() {
        return cluster.get().names().size();
    }

    @Override
    public String name(int node) {
        return cluster.get().endpoint(cluster.get().name(node));
    }

    @Override
    public void write(int node, KeyCommand command, Consumer<Result> answer) {
        call(node, command, answer, (keys, reply) -> keys.write(caller, command, reply));
    }

    @Override
    public void read(int node, KeyOperation.Get get, boolean linearizable, Consumer<Result> answer) {
        call(node, get, answer, (keys, reply) -> keys.read(caller, new KeyQuery.Read(get), linearizable, reply));
    }

    private void call(int node, Object request, Consumer<Result> answer, BiConsumer<KeyService, Consumer<Result>> ask) {
        Connection connection = connect(node);
        if (connection == null) {
            simulation.after(MILLI, () -> answer.accept(new Result.Refused(ErrorCode.UNAVAILABLE, "no connection")));
            return;
        }
        List<Result> answers = new ArrayList<>();
        connection.toNode(() -> ask.accept(connection.keys, result -> {
            answers.add(result);
            violations.require(answers.size() == 1, "I14 a call has one answer", () -> request + " has " + answers);
            simulation.trace(result instanceof Result.Keyed keyed ? keyed.revision() : -1);
            simulation.say(() -> connection.process + " answers " + request + " with " + result);
            connection.toClient(() -> answer.accept(result));
        }));
    }

    @Override
    public Watch watch(int node, KeyWatchRequest request, Consumer<WatchNews> listener) {
        return new OpenStream(connect(node), request, listener);
    }

    @Override
    public void reconnect(int node) {
        // Each call has a connection of its own.
    }

    private @Nullable Connection connect(int node) {
        String name = cluster.get().name(node);
        SimulatedProcess process = cluster.get().process(name);
        KeyService keys = cluster.get().keys(name, NAMESPACE);
        return process == null || keys == null ? null : new Connection(process, keys);
    }

    /** Keeps the order of the messages in each direction. */
    private final class Connection {
        final SimulatedProcess process;
        final KeyService keys;
        /** A process that stalls may run its tasks in another order. */
        private final Queue<Runnable> toNode = new ArrayDeque<>();

        private long arrivesAtNodeNanos;
        private long arrivesAtClientNanos;
        private boolean isBroken;

        Connection(SimulatedProcess process, KeyService keys) {
            this.process = process;
            this.keys = keys;
        }

        void toNode(Runnable arrive) {
            arrivesAtNodeNanos = arrival(arrivesAtNodeNanos);
            if (!isBroken) {
                toNode.add(arrive);
                process.after(
                        arrivesAtNodeNanos - simulation.nanos(),
                        () -> toNode.remove().run());
            }
        }

        void toClient(Runnable arrive) {
            arrivesAtClientNanos = arrival(arrivesAtClientNanos);
            if (!isBroken) {
                simulation.at(arrivesAtClientNanos, arrive);
            }
        }

        private long arrival(long lastNanos) {
            isBroken |= cutUntilNanos > simulation.nanos();
            return Math.max(
                    lastNanos + 1, simulation.nanos() + chance.nextLong(chance.nextInt(16) == 0 ? 30 * MILLI : MILLI));
        }
    }

    private final class OpenStream implements Watch, KeyWatchSink {
        private final @Nullable Connection connection;
        private final Consumer<WatchNews> listener;
        private final List<WatchNews> unflushed = new ArrayList<>();
        private @Nullable KeyWatchStream stream;
        private boolean isFull;

        OpenStream(@Nullable Connection connection, KeyWatchRequest request, Consumer<WatchNews> listener) {
            this.connection = connection;
            this.listener = listener;
            if (connection == null) {
                simulation.after(MILLI, () -> listener.accept(new WatchNews.Ended("no connection")));
            } else {
                connection.toNode(() -> {
                    stream = connection.keys.watch(caller, this);
                    stream.create(request);
                });
            }
        }

        private void toNode(Consumer<KeyWatchStream> message) {
            if (connection != null) {
                connection.toNode(() -> message.accept(Objects.requireNonNull(stream)));
            }
        }

        @Override
        public void requestProgress() {
            toNode(KeyWatchStream::requestProgress);
        }

        /** A node also learns that a broken connection is gone. */
        @Override
        public void close() {
            if (connection != null) {
                connection.process.after(100 * MILLI, () -> {
                    if (stream != null) {
                        stream.close();
                    }
                });
            }
        }

        @Override
        public boolean hasRoom() {
            return !isFull;
        }

        @Override
        public void created(long id, long revision) {
            unflushed.add(new WatchNews.Created(revision));
        }

        @Override
        public void rejected(Rejection why, String message, long revision) {
            violations.add("I27 a valid watch begins", why + ": " + message);
        }

        @Override
        public void changed(long id, KeyWatchRequest request, List<SharedChange> changes, long revision) {
            unflushed.add(new WatchNews.Reached(
                    revision,
                    changes.stream()
                            .map(SharedChange::change)
                            .map(change ->
                                    new KeyEvent(change.revision(), change.key(), change.after(), change.before()))
                            .map(event -> request.wantsPrevious() ? event : event.withoutPrevious())
                            .toList()));
            if (slowUntilNanos > simulation.nanos() && !isFull) {
                isFull = true;
                Objects.requireNonNull(connection).process.after(chance.nextLong(800 * MILLI), () -> {
                    isFull = false;
                    Objects.requireNonNull(stream).resume();
                });
            }
        }

        @Override
        public void progress(long id, long revision) {
            unflushed.add(new WatchNews.Reached(revision, List.of()));
        }

        @Override
        public void compacted(long id, long oldestRevision) {
            unflushed.add(new WatchNews.Compacted(oldestRevision));
        }

        @Override
        public void cancelled(long id, String reason, long revision) {
            violations.add("I27 a watch goes on until its client ends it", reason);
        }

        @Override
        public void flush() {
            for (WatchNews news : unflushed) {
                simulation.trace(news instanceof WatchNews.Reached reached ? reached.revision() : -1);
                Objects.requireNonNull(connection).toClient(() -> listener.accept(news));
            }
            unflushed.clear();
        }

        @Override
        public void ended(Result.Refused why) {
            unflushed.add(new WatchNews.Ended(why.message()));
            flush();
        }
    }
}
