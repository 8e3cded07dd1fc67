package io.whatnot.node.members.elastic;

import io.whatnot.core.embedded.ElasticNode;
import io.whatnot.core.engine.base.ReplicatedLog.SessionKey;
import io.whatnot.core.model.Secret;
import io.whatnot.core.platform.Platform;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.StreamFailure.Reason;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.seat.Host;
import io.whatnot.node.members.elastic.seat.InstanceCalls;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.PeerPorts;
import io.whatnot.node.members.elastic.seat.Room;
import io.whatnot.node.members.elastic.seat.Seat;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceRequest;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/** A process of the {@link World}: the real decisions, on a simulated host and platform. */
@SuppressWarnings("NullAway") // what does not exist yet is null
final class SimulatedInstance implements Host, InstanceCalls, Platform, Scheduler {
    final String endpoint;
    final String sandbox;
    /** Its cluster is another, so the world does not check its commits. */
    final boolean isOnCopy;

    private final PeerPorts peerPorts = new PeerPorts();
    private final String process;
    private final World world;
    private final String service;
    private final Participant participant;
    private final List<Runnable> overdue = new ArrayList<>();
    private Function<InstanceRequest, CompletableFuture<InstanceResponse>> handler;
    private final Duration fence;
    private boolean isPaused;

    SimulatedSeat seat;
    boolean isStopping;
    boolean hasEnded;
    boolean hasOtherSecret;
    boolean isCutOff;
    /** Its requests to other instances get lost, while Raft works. */
    boolean isMute;

    boolean reachesPlatform = true;
    Room room = Room.AMPLE;
    int exhaustions;
    SessionKey session;

    /** How many entries it can take in a round. */
    long entriesPerRound = Integer.MAX_VALUE;
    /** Only instances on the same side reach each other. */
    int side;

    SimulatedInstance(World world, String service, String endpoint, String sandbox, int levelMax) {
        this.world = world;
        this.service = service;
        this.endpoint = endpoint;
        this.sandbox = sandbox;
        this.process = Long.toString(world.random.nextLong());
        Loop loop = new Loop(this, call -> schedule(world.random.nextInt(50), call), world::timeOfDay);
        this.fence = world.fence;
        Platform platform = world.directory == null ? this : new SimulatedDirectory(this, world.table);
        this.isOnCopy = world.table != null && world.table.store != world.store;
        this.participant = new Participant(loop, "shop", endpoint, platform, this, levelMax, 0, world.random);
        participant.vitals().watchClient(() -> isCutOff);
    }

    void start() {
        try {
            participant.start(world.clock);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void stop() {
        if (!isStopping) {
            isStopping = true;
            if (world.grace != null) {
                world.clock.schedule(world.grace.toMillis(), this::kill);
            }
            schedule(
                    0,
                    () -> participant.close().whenComplete((done, failure) -> {
                        world.note(failure);
                        hasEnded = true;
                    }));
        }
    }

    /** SIGTERM, while the application goes on with its work. */
    void leave() {
        schedule(0, participant::leave);
    }

    void openSession() {
        session = new SessionKey(new Secret(world.random.nextLong(), 0));
        world.sessions.add(session);
        schedule(0, () -> participant.sessionIs(session.secret()));
    }

    ElasticNode.Condition condition() {
        return participant.vitals().condition();
    }

    boolean isReady() {
        return condition().unready().isEmpty();
    }

    void kill() {
        hasEnded = true;
    }

    /** Stops the loop. The lookout goes on, which matters only after a full heap. */
    void pause(long millis) {
        isPaused = true;
        world.clock.schedule(millis, () -> {
            isPaused = false;
            overdue.forEach(task -> schedule(0, task));
            overdue.clear();
        });
    }

    boolean isActive() {
        return !hasEnded && !isPaused;
    }

    long waitMillis() {
        return participant.waitMillis();
    }

    String waitsFor() {
        return seat.owner.waitsFor();
    }

    // ---- time

    @Override
    public long nanoTime() {
        return world.clock.nanoTime();
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
        AtomicBoolean isCancelled = new AtomicBoolean();
        Runnable unlessCancelled = () -> {
            if (!isCancelled.get()) {
                task.run();
            }
        };
        Timer timer = world.clock.schedule(delayMillis, () -> {
            if (isActive()) {
                task.run();
            } else if (!hasEnded) {
                overdue.add(unlessCancelled);
            }
        });
        return () -> {
            isCancelled.set(true);
            timer.cancel();
        };
    }

    // ---- the host

    @Override
    public InstanceCalls calls() {
        return this;
    }

    @Override
    public Seat open(MemberId id, Seat.Owner owner) {
        seat = new SimulatedSeat(id, owner, this, world);
        return seat;
    }

    @Override
    public Room room() {
        return room;
    }

    @Override
    public int exhaustions() {
        return exhaustions;
    }

    @Override
    public void close() {}

    @Override
    public PeerPorts peerPorts() {
        return peerPorts;
    }

    @Override
    public void keepConnection(String to) {
        world.connections.add(endpoint + " " + to);
    }

    @Override
    public void answerWith(Function<InstanceRequest, CompletableFuture<InstanceResponse>> answering) {
        handler = answering;
    }

    @Override
    public CompletableFuture<InstanceResponse> call(String to, InstanceRequest request, long timeoutMillis) {
        CompletableFuture<InstanceResponse> answer = new CompletableFuture<>();
        Timer limit = schedule(timeoutMillis, () -> answer.completeExceptionally(new IOException("no answer in time")));
        world.messages++;
        world.connections.add(endpoint + " " + to);
        world.clock.schedule(world.delay() + world.answerMillis / 2, () -> {
            SimulatedInstance other = world.at(to);
            if (other != null && other.hasOtherSecret != hasOtherSecret) {
                schedule(0, () -> answer.completeExceptionally(failure(Reason.OTHER_SECRET, "its secret differs")));
            } else if (other == null && world.otherPrograms.contains(to)) {
                schedule(
                        0,
                        () -> answer.completeExceptionally(
                                failure(Reason.TLS_DIFFERS, "no TLS; check WHATNOT_SECRET")));
            } else if (other == null) {
                schedule(0, () -> answer.completeExceptionally(failure(Reason.NOBODY_LISTENS, "connection refused")));
            } else if (other.side == side && !isMute) {
                other.handler.apply(request).whenComplete((response, failure) -> {
                    if (failure == null) {
                        schedule(world.delay() + world.answerMillis / 2, () -> {
                            limit.cancel();
                            answer.complete(response);
                        });
                    } else if (!other.isStopping && !(failure.getCause() instanceof RejectedExecutionException)) {
                        world.note(failure);
                    }
                });
            }
        });
        return answer;
    }

    // ---- the platform

    void requirePlatform() throws IOException {
        world.requirePlatform();
        if (!reachesPlatform) {
            throw new IOException("this instance does not reach the platform");
        }
    }

    @Override
    public Optional<Duration> fencedAfter() {
        return Optional.ofNullable(fence);
    }

    @Override
    public String service() {
        return service;
    }

    @Override
    public String ownEndpoint() {
        return endpoint;
    }

    @Override
    public List<String> endpoints() throws IOException {
        requirePlatform();
        if (world.cachedList != null && isStopping) {
            return world.cachedList;
        }
        return Stream.concat(
                        world.running()
                                .filter(other -> other.service.equals(service))
                                .map(other -> other.endpoint),
                        world.strangers.stream())
                .toList();
    }

    @Override
    public Duration listAge() {
        return world.cachedList == null ? Duration.ZERO : Duration.ofSeconds(30);
    }

    @Override
    public Identity identify() {
        return world.kind == World.Kind.RECORD
                ? new Identity(sandbox, process, "", world.zones.apply(endpoint))
                : Identity.UNKNOWN;
    }

    @Override
    public Replacement replacement() {
        return new Replacement(Optional.ofNullable(world.grace), List.of());
    }

    @Override
    public String remedyFor(Identity identity) {
        return "delete its machine";
    }

    @Override
    public Fate fateOf(Identity identity) throws IOException {
        requirePlatform();
        return provenFateOf(identity);
    }

    Fate provenFateOf(Identity identity) {
        boolean hasEndedForEver = world.running().noneMatch(other -> other.process.equals(identity.evidence()));
        return world.kind == World.Kind.RECORD && world.proves && (hasEndedForEver || world.lies)
                ? Fate.ended("it is gone")
                : Fate.unknown("its machine does not report");
    }

    @Override
    public Optional<RecordStore> recordOf(String cluster) {
        return world.kind == World.Kind.RECORD ? Optional.of(world.store.seenBy(this)) : Optional.empty();
    }

    @Override
    public Optional<Duration> trustedAfter() {
        return world.kind == World.Kind.TRUSTED_LIST ? Optional.of(Duration.ofSeconds(5)) : Optional.empty();
    }

    private static IOException failure(Reason reason, String text) {
        return new IOException(text, new StreamFailure(StreamFailure.Kind.UNREACHABLE, reason, text).asCause());
    }
}
