package io.whatnot.node.members.elastic;

import io.whatnot.core.engine.base.ReplicatedLog.SessionKey;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Secret;
import io.whatnot.core.platform.Platform;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.members.elastic.base.Fence;
import io.whatnot.node.members.elastic.base.LeaveTime;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Records;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.base.Trouble;
import io.whatnot.node.members.elastic.changes.Controller;
import io.whatnot.node.members.elastic.changes.Deaths;
import io.whatnot.node.members.elastic.changes.Departure;
import io.whatnot.node.members.elastic.health.Lookout;
import io.whatnot.node.members.elastic.health.Vitals;
import io.whatnot.node.members.elastic.health.Watchdog;
import io.whatnot.node.members.elastic.search.RecordProbe;
import io.whatnot.node.members.elastic.search.Search;
import io.whatnot.node.members.elastic.search.Seeker;
import io.whatnot.node.members.elastic.seat.Host;
import io.whatnot.node.members.elastic.seat.InstanceCalls;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Membership;
import io.whatnot.node.members.elastic.seat.Seat;
import io.whatnot.node.members.elastic.takeover.Takeover;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the parts of an instance with each other, with its seat, and with the requests of the other instances. */
final class Participant {
    private static final Logger LOG = LoggerFactory.getLogger(Participant.class);

    private static final long IDENTIFY_MILLIS = 1_000;

    /** A platform may learn only after a few seconds that a process runs. */
    private static final long QUIET_MILLIS = 15_000;

    private final Loop loop;
    private final Platform platform;
    private final InstanceCalls calls;
    private final ThisInstance self;
    private final OtherInstances others;
    private final IncomingRequests requests;
    private final @Nullable Records records;
    private final Supplier<Takeover> takeovers;
    private final Trouble waiting;
    private final Trouble anonymous;
    private final Trouble graceUnknown;
    private final Seeker seeker;
    private final Deaths deaths;
    private final Lookout lookout;
    private final Vitals vitals;
    private final boolean hasOwnLeaveTime;
    private volatile long leaveMillis;

    private @Nullable Controller controller;
    private volatile @Nullable Departure departure;
    private boolean isClosed;

    /** @param leaveMillis 0 to follow the platform */
    Participant(
            Loop loop,
            String cluster,
            String endpoint,
            Platform platform,
            Host host,
            int levelMax,
            long leaveMillis,
            RandomGenerator random) {
        this.loop = loop;
        this.platform = platform;
        this.calls = host.calls();
        String service = Objects.requireNonNull(platform.service(), "Peers.service() must not return null");
        this.records = platform.recordOf(cluster)
                .map(store -> new Records(loop, store))
                .orElse(null);
        Fence fence = new Fence(loop, platform, records != null);
        this.self = new ThisInstance(loop, host, fence, Owner::new, random, service, endpoint, levelMax);
        this.others = new OtherInstances(loop, self, platform, calls, random);
        this.requests = new IncomingRequests(loop, self, platform, calls.peerPorts(), this::controllerIfLeading);
        Duration trustedAfter = platform.trustedAfter().orElse(null);
        this.takeovers = () -> new Takeover(loop, self, others, records, trustedAfter, random);
        this.waiting = new Trouble(loop, problem -> LOG.warn("Waiting for cluster \"{}\": {}.", cluster, problem));
        this.anonymous = new Trouble(
                loop, problem -> LOG.warn("this instance can't vote until its platform has described it: {}", problem));
        this.graceUnknown = new Trouble(
                loop,
                problem -> LOG.warn("this instance does not know its grace period yet, and asks again: {}", problem));
        this.hasOwnLeaveTime = leaveMillis != 0;
        this.leaveMillis = hasOwnLeaveTime ? leaveMillis : LeaveTime.USUAL_MILLIS;
        this.deaths = new Deaths(loop, self, others);
        this.lookout = new Lookout(host);
        this.vitals = new Vitals(loop, self, host, lookout, waiting, this::controllerIfLeading, this::changed);
        RecordProbe probe = new RecordProbe(loop, self, others, records);
        this.seeker = new Seeker(
                loop,
                self,
                others,
                waiting,
                () -> new Search(loop, self, others, records, takeovers.get(), waiting, random, this::changed),
                answer -> {
                    deaths.heard(answer.report());
                    vitals.heard(answer);
                    probe.heard(answer);
                    others.directory().ifPresent(directory -> directory.heard(answer));
                },
                () -> {
                    vitals.publish();
                    keepConnections();
                });
    }

    /**
     * Called once, before anything runs on the loop.
     *
     * @param aside runs the {@link Lookout} on another thread than the loop's, until the caller closes it
     */
    void start(Scheduler aside) throws IOException {
        self.open();
        calls.answerWith(requests::answer);
        loop.execute(() -> identify(loop.now()));
        loop.execute(vitals::watch);
        aside.repeat(Watchdog.LOOK_MILLIS, lookout::look);
        loop.execute(seeker::wake);
    }

    /** For any thread. Call before the session is opened. */
    void sessionIs(Secret secret) {
        SessionKey session = new SessionKey(secret);
        self.soleHolder().sessionIs(session);
        loop.execute(() -> {
            self.sessionIs(session);
            if (self.contact() != null) {
                seeker.wake();
            }
        });
    }

    /** For any thread. */
    void leasesAreOf(long epoch) {
        self.leasesAreOf(epoch);
        loop.execute(() -> {
            if (self.contact() != null) {
                seeker.wake();
            }
        });
    }

    /** For any thread. */
    long waitMillis() {
        return waiting.leftMillis();
    }

    Vitals vitals() {
        return vitals;
    }

    /** For any thread. */
    long leaveMillis() {
        return leaveMillis;
    }

    /** See {@link Departure#isExtended}. */
    boolean staysLonger() {
        Departure way = departure;
        return way != null && way.isExtended();
    }

    private void identify(long begunAt) {
        loop.platform("identify", platform::identify).whenComplete((identity, failure) -> {
            if (failure == null) {
                anonymous.isOver();
                self.identifiedAs(identity);
                askForReplacement();
            } else if (!isClosed) {
                self.notIdentified(Loop.reason(failure));
                if (loop.now() - begunAt >= QUIET_MILLIS) {
                    anonymous.is(Loop.reason(failure));
                } else {
                    anonymous.mayBe(Loop.reason(failure));
                }
                loop.after(IDENTIFY_MILLIS, () -> identify(begunAt));
            }
        });
    }

    private void askForReplacement() {
        loop.platform("replacement", platform::replacement).whenComplete((replacement, failure) -> {
            if (failure == null) {
                replacement.warnings().forEach(warning -> LOG.warn("{}", warning));
                replacement.gracePeriod().ifPresent(this::fitInto);
            } else if (!isClosed) {
                graceUnknown.is(Loop.reason(failure));
                loop.after(QUIET_MILLIS, this::askForReplacement);
            }
        });
    }

    private void fitInto(Duration grace) {
        long fits = LeaveTime.within(grace);
        if (!hasOwnLeaveTime) {
            leaveMillis = fits;
        }
        if (fits < LeaveTime.SAFE_MILLIS || grace.compareTo(Duration.ofMillis(leaveMillis)) < 0) {
            LOG.warn(
                    "the platform kills this instance {} after SIGTERM, but it needs up to {} to hand over its data."
                            + " A stop can then be a crash. Lengthen the grace period; in Kubernetes that is"
                            + " terminationGracePeriodSeconds, less the time of a preStop hook",
                    ReadableDuration.of(grace),
                    ReadableDuration.ofMillis(hasOwnLeaveTime ? leaveMillis : LeaveTime.USUAL_MILLIS));
        }
    }

    /** A change of the leader then waits for no handshake. Only voters do this, so the instances beyond them add no connections. */
    private void keepConnections() {
        Membership membership = self.status().membership();
        if (self.replica() == Report.Replica.RUNNING
                && !self.isLeaving()
                && membership.voters().contains(self.id())) {
            for (MemberId voter : membership.voters()) {
                if (!voter.equals(self.id())) {
                    self.seat().keepConnections(voter);
                }
                calls.keepConnection(voter.endpoint());
            }
        }
    }

    private void changed() {
        seeker.wake();
        controllerIfLeading().ifPresent(Controller::act);
    }

    /** The controller, if this instance serves as the leader. */
    private Optional<Controller> controllerIfLeading() {
        if (controller != null && !controller.isLeading()) {
            controller.close();
            controller = null;
        }
        Seat.Status status = self.status();
        if (controller == null && self.replica() == Report.Replica.RUNNING && status.serves()) {
            controller = new Controller(loop, self, others, records, deaths, status.term(), this::changed);
        }
        if (controller == null && self.isLeaving() && self.hasSeat()) {
            self.seat().pauseWrites(true); // if it is elected, it first has to learn who stays
        }
        return Optional.ofNullable(controller);
    }

    /** See {@link Departure#await}. */
    CompletableFuture<Boolean> leave() {
        return departure().await();
    }

    private Departure departure() {
        if (departure == null) {
            LeaveTime time = new LeaveTime(loop.now(), leaveMillis);
            departure = new Departure(loop, self, others, records, this::controllerIfLeading, time);
            self.leave(time);
            changed();
        }
        return departure;
    }

    /** Leaves, and closes the seat. */
    CompletableFuture<Boolean> close() {
        self.prepareToClose();
        return leave().thenCompose(left -> {
                    isClosed = true;
                    requests.close();
                    seeker.stop();
                    return departure().endCluster();
                })
                .whenComplete((ended, failure) -> {
                    self.closeSeat();
                    controllerIfLeading();
                    vitals.stop();
                });
    }

    /** Passes the calls of one id's seat to the loop. */
    private final class Owner implements Seat.Owner {
        private final MemberId id;

        Owner(MemberId id) {
            this.id = id;
        }

        @Override
        public void changed() {
            loop.execute(Participant.this::changed);
        }

        @Override
        public void failed(String why) {
            loop.execute(() -> {
                if (id.equals(self.id()) && !isClosed) {
                    self.failed(why);
                    Participant.this.changed();
                }
            });
        }

        @Override
        public CompletableFuture<Boolean> keepTtl(long term, long millis) {
            return keep(leader -> leader.term() == term
                    ? leader.recorder().keepTtl(millis)
                    : CompletableFuture.completedFuture(false));
        }

        @Override
        public CompletableFuture<Boolean> keepRevision(long revision) {
            return keep(leader -> {
                self.keepRevision(revision);
                return leader.recorder().keepTopRevision();
            });
        }

        @Override
        public long fenceMillis() {
            return self.fence().millis();
        }

        @Override
        public long fenceLeftMillis() {
            return self.fence().leftMillis();
        }

        @Override
        public boolean admits(SessionKey session) {
            if (self.soleHolder().admits(session)) {
                return true;
            }
            loop.execute(() ->
                    controllerIfLeading().ifPresent(leader -> leader.recorder().renewIfDue()));
            return false;
        }

        private CompletableFuture<Boolean> keep(Function<Controller, CompletableFuture<Boolean>> how) {
            return onLoop(() -> controllerIfLeading()
                    .filter(it -> id.equals(self.id()))
                    .map(how)
                    .orElseGet(() -> CompletableFuture.completedFuture(false)));
        }

        @Override
        public String waitsFor() {
            String problem = waiting.text().isEmpty() ? pause() : waiting.text();
            return problem.isEmpty() || anonymous.text().isEmpty()
                    ? problem
                    : problem + ". This instance can't vote until its platform has described it: " + anonymous.text();
        }

        @Override
        public String whyFenced() {
            return self.fence().whyClosed();
        }

        @Override
        public boolean hangs() {
            return lookout.isLoopHung();
        }

        @Override
        public String pause() {
            return vitals.condition().pause();
        }

        @Override
        public int copies() {
            return vitals.condition().copies();
        }

        @Override
        public CompletableFuture<String> found() {
            return onLoop(() -> takeovers.get().force())
                    .exceptionallyCompose(
                            failure -> CompletableFuture.failedFuture(new IllegalStateException(Loop.reason(failure))));
        }

        private <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> task) {
            return CompletableFuture.supplyAsync(task, loop).thenCompose(Function.identity());
        }
    }
}
