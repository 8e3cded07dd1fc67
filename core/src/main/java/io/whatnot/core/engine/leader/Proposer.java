package io.whatnot.core.engine.leader;

import com.google.protobuf.ByteString;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.engine.base.RecordKeeper;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.protocol.EntryCodec;
import io.whatnot.core.state.queries.WorkEstimate;
import io.whatnot.core.time.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends requests to the log in one term. Requests that arrive while earlier entries are in flight are batched into
 * one entry, stamped with cluster time. On a quiet cluster, a request is appended immediately.
 *
 * <p>An entry costs about as much as twenty requests, because it wakes three nodes, which exchange four messages. The
 * proposer therefore keeps few, large entries in flight: the higher the load, the less each request costs. As in
 * Nagle's algorithm (RFC 896), a second entry starts only if it is full, or if the first one is slow. {@link Linger} can delay
 * an entry for a moment, so that busy clients share it.
 *
 * <p>Priority requests (heartbeats, releases, cancels, closes) go first, and only the fence refuses them. Other requests are
 * refused when the queue is full. Sessions take turns, so a busy session does not delay the others.
 */
public final class Proposer {
    /** The maximum number of entries in flight. */
    static final int ENTRIES_MAX = 2;

    /** An entry in flight for this long waits for a disk or a network. The next request then starts a second entry. */
    static final long SLOW_MILLIS = 5;

    /** The maximum if even the quickest entry is slow. The nodes are far apart then, and no request should wait a round trip for another. */
    static final int DISTANT_ENTRIES_MAX = 8;

    /** The limits of an entry, in requests and (approximately) bytes. Its work has a limit too, so it takes milliseconds to apply. */
    static final int REQUESTS_MAX = 1_024;

    static final int BYTES_MAX = 256 << 10;

    /** The close of a session that owns more than this takes its turn among the ordinary requests. */
    private static final int CLOSE_WORK_MAX = 16;

    /** The queue limits, in requests and (approximately) bytes, at which non-priority requests are refused. */
    static final int WAITING_MAX = 50_000;

    static final long WAITING_BYTES_MAX = HeapBudget.own().waitingBytes();

    private static final Logger LOG = LoggerFactory.getLogger(Proposer.class);

    private record Submission(DecodedRequest request, Answer.Sink sink) {}

    private final long term;
    private final ReplicatedLog log;
    private final ClusterClock clock;
    private final Scheduler scheduler;
    private final ToLongFunction<Request> work;
    private final Linger linger;
    private final DeferredRequests deferred;
    private final FairQueue<Submission> first = new FairQueue<>();
    private final FairQueue<Submission> others = new FairQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicInteger underWay = new AtomicInteger();
    private final AtomicInteger rounds = new AtomicInteger();
    private volatile boolean isStopped;
    private volatile boolean tickWanted;

    /** The shortest time that an entry of this term has taken; 0 before the first. */
    private volatile long quickestNanos;
    /** The cluster's initial feature level, to be set by the next entry; 0 for none. */
    private final AtomicInteger foundingLevel = new AtomicInteger();

    /** The cluster time of the latest entry. Only the thread that proposes uses it. */
    private long proposedMillis;

    /** @param work the {@link WorkEstimate} of a request in the present state */
    Proposer(long term, ReplicatedLog log, ClusterClock clock, Scheduler scheduler, ToLongFunction<Request> work) {
        this.work = work;
        this.term = term;
        this.log = log;
        this.clock = clock;
        this.scheduler = scheduler;
        this.linger = new Linger(scheduler, this::drain);
        this.deferred = new DeferredRequests(scheduler, (request, sink) -> submit(request, false, sink));
    }

    /** Called when this node is no longer the leader. Refuses the requests that were not appended yet. */
    void stop() {
        isStopped = true;
        deferred.repeatAll();
        drain();
    }

    /**
     * Runs a task that submits several requests, so that they can share an entry. Nothing is appended until the task
     * ends, unless another thread is already appending.
     */
    void gather(Runnable submissions) {
        boolean first = rounds.getAndIncrement() == 0;
        try {
            submissions.run();
        } finally {
            if (first) {
                proposeAll();
            }
        }
    }

    /**
     * Queues a request for the log. It is answered when its entry is applied or fails. Sessions take turns, one request
     * each; the requests of one session stay in order.
     */
    void submit(DecodedRequest request, boolean isPriority, Answer.Sink sink) {
        String fenced = log.whyFenced();
        if (!fenced.isEmpty()) {
            sink.answer(Answer.refusedBeforeTheLog(ErrorCode.UNAVAILABLE, fenced));
            return;
        }
        if (!isAdmitted(request.request().command())) {
            sink.answer(Answer.tryLater(
                    "the leader must first note in the cluster's record that it has another client; if this lasts, check its database",
                    20));
            return;
        }
        if (!isPriority && (waiting.get() >= WAITING_MAX || waitingBytes.get() >= WAITING_BYTES_MAX)) {
            sink.answer(Answer.tryLater("the leader has " + waiting.get() + " requests waiting; try again later", 50));
            return;
        }
        String pause = isPriority ? "" : log.whyPaused();
        if (!pause.isEmpty()) {
            sink.answer(Answer.tryAfterHandOver(pause, 50));
            return;
        }
        if (!isPriority && !log.hasRoom()) {
            if (underWay.get() == 0) {
                tick(); // Only after another entry can a snapshot be made that shortens the log.
            }
            sink.answer(Answer.tryLater("the leader's log is full until its next snapshot; try again later", 200));
            return;
        }
        waiting.incrementAndGet();
        waitingBytes.addAndGet(request.bytes().size());
        (isPriority && !isLongClose(request.request()) ? first : others)
                .add(request.sender(), new Submission(request, sink));
        drain();
    }

    /** Many of these must not keep the heartbeats of other sessions waiting. */
    private boolean isLongClose(Request request) {
        return request.command() instanceof SessionCommand.Close && work.applyAsLong(request) > CLOSE_WORK_MAX;
    }

    private boolean isAdmitted(Command command) {
        Secret secret = command instanceof SessionCommand.Open open
                ? open.secret()
                : command instanceof SessionCommand.Reclaim reclaim ? reclaim.secret() : null;
        RecordKeeper keeper = secret == null ? null : log.recordKeeper();
        return secret == null || keeper == null || keeper.admits(new ReplicatedLog.SessionKey(secret));
    }

    /** Advances cluster time in the log, with an empty entry if no request is queued. */
    void tick() {
        tickWanted = true;
        drain();
    }

    /** Proposes the cluster's initial feature level. */
    void found(int level) {
        foundingLevel.set(level);
        tick();
    }

    /** How many requests wait to be put into an entry. */
    int waiting() {
        return waiting.get();
    }

    /** Proposes entries up to the in-flight limit. If another thread is already proposing, it does the work. */
    private void drain() {
        if (rounds.getAndIncrement() == 0) {
            proposeAll();
        }
    }

    private void proposeAll() {
        int seen = rounds.get();
        do {
            if (isStopped) {
                refuseAll();
            } else {
                while (mayPropose() && propose()) {
                    // as long as there is something to propose
                }
            }
            seen = rounds.addAndGet(-seen);
        } while (seen != 0);
    }

    private boolean mayPropose() {
        int inFlight = underWay.get();
        if (inFlight > 0 && quickestNanos >= TimeUnit.MILLISECONDS.toNanos(SLOW_MILLIS)) {
            return inFlight < DISTANT_ENTRIES_MAX;
        }
        if (inFlight >= ENTRIES_MAX) {
            return false;
        }
        if (waiting.get() >= REQUESTS_MAX || waitingBytes.get() >= BYTES_MAX) {
            return true;
        }
        return inFlight == 0 ? !linger.shouldWait(waiting.get()) : clock.now() - proposedMillis >= SLOW_MILLIS;
    }

    private void refuseAll() {
        tickWanted = false;
        foundingLevel.set(0);
        for (Submission next = next(); next != null; next = next()) {
            next.sink.answer(
                    Answer.refusedBeforeTheLog(ErrorCode.UNAVAILABLE, "this node is not the leader; try another node"));
        }
    }

    private boolean propose() {
        List<ByteString> encoded = new ArrayList<>();
        List<Request> requests = new ArrayList<>();
        List<Submission> submissions = new ArrayList<>();
        int bytes = 0;
        long units = 0;
        while (requests.size() < REQUESTS_MAX && bytes < BYTES_MAX && units < WorkEstimate.ENTRY_MAX) {
            Submission next = next();
            if (next == null) {
                break;
            }
            encoded.add(next.request.bytes());
            requests.add(next.request.request());
            submissions.add(next);
            bytes += next.request.bytes().size();
            units += work.applyAsLong(next.request.request());
        }
        if (requests.isEmpty() && !tickWanted) {
            return false;
        }
        tickWanted = false;
        int founding = foundingLevel.getAndSet(0);
        underWay.incrementAndGet();
        // The clock is read after all requests of the batch were received; clients rely on this order.
        Entry entry = new Entry(clock.now(), requests, founding);
        proposedMillis = entry.timeMillis();
        log.append(term, EntryCodec.encode(entry.timeMillis(), encoded, founding), new Batch(entry, submissions));
        return true;
    }

    private @Nullable Submission next() {
        Submission next = first.poll();
        if (next == null) {
            next = others.poll();
        }
        if (next != null) {
            waiting.decrementAndGet();
            waitingBytes.addAndGet(-next.request.bytes().size());
        }
        return next;
    }

    /** The requests of one entry, on their way through the log. */
    public final class Batch implements ReplicatedLog.Context {
        private final Entry entry;
        private final List<Submission> submissions;
        private final long madeNanos = scheduler.nanoTime();
        /** The number of requests answered so far. */
        private int answered;

        private boolean over;

        private Batch(Entry entry, List<Submission> submissions) {
            this.entry = entry;
            this.submissions = submissions;
        }

        /** The appended entry, kept so that this node need not decode it again. */
        public Entry entry() {
            return entry;
        }

        /** The time since this batch was created. */
        public long ageNanos() {
            return scheduler.nanoTime() - madeNanos;
        }

        /** The entry was applied here. */
        public void applied(List<Result> results, long timeMillis) {
            if (log.usesNetwork()) {
                long tookNanos = Math.max(1, ageNanos());
                quickestNanos = quickestNanos == 0 ? tookNanos : Math.min(quickestNanos, tookNanos);
                linger.entryApplied(submissions.size(), waiting.get(), tookNanos);
            }
            for (; answered < submissions.size(); answered++) {
                Submission next = submissions.get(answered);
                deferred.applied(next.request, results.get(answered), timeMillis, next.sink);
            }
            end();
        }

        @Override
        public void failed() {
            foundingLevel.compareAndSet(0, entry.foundingLevel()); // so that no later request comes before it
            while (answered < submissions.size()) {
                // Increment first: a sink that throws must not prevent the remaining answers.
                Answer.Sink next = submissions.get(answered++).sink;
                try {
                    next.answer(Answer.unknown("this node does not know the outcome of the request; try again"));
                } catch (RuntimeException | AssertionError bug) {
                    LOG.error("a request can't be answered; its client has to ask again", bug);
                }
            }
            end();
        }

        private void end() {
            if (!over) {
                over = true;
                underWay.decrementAndGet();
                drain();
            }
        }
    }
}
