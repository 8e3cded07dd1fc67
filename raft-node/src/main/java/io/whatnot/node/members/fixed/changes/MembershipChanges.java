package io.whatnot.node.members.fixed.changes;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.whatnot.core.engine.base.ReplicatedLog.MemberChange;
import io.whatnot.core.engine.base.ReplicatedLog.MemberOutcome;
import io.whatnot.core.engine.base.ReplicatedLog.MemberOutcome.Kind;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.raft.base.Threads;
import io.whatnot.node.raft.v1.RaftMessages.WhoResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes membership changes on the leader: one at a time, step by step, on a separate thread that may block. A new
 * voter is first a learner, until it has caught up and stored the longest ttl in use. So a slow new node never delays
 * the other nodes. Changes are idempotent: if a leader change interrupts one, the caller simply repeats it.
 *
 * <p>A change is not a command of the state machine, but clients send it like one, with the same forwarding and
 * permissions.
 */
public final class MembershipChanges implements Autopilot.Changes {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipChanges.class);

    static final int LEARNERS_MAX = 16;

    private static final long STEP_MILLIS = 60_000;
    private static final long CATCH_UP_MILLIS = 600_000;
    private static final long SILENT_MILLIS = 10_000;
    private static final long SUCCESSOR_MILLIS = 500;
    private static final long POLL_MILLIS = 50;
    private static final long KNOWN_MILLIS = 2;

    /** The Raft state and operations of this node as leader. */
    interface Consensus {
        /** Whether this node leads. */
        boolean leads();

        /** The voters by the latest configuration. */
        List<String> voters();

        List<String> learners();

        /** The leader's Raft endpoint; null if unknown. */
        @Nullable
        String leader();

        /** How far this node has applied the log. */
        long appliedIndex();

        /** The cluster's id; 0 if this node knows none. */
        long clusterId();

        /** The longest ttl in use, according to this node's metadata. */
        long longestTtlMillis();

        void addLearner(String raft, Closure done);

        void removeLearner(String raft, Closure done);

        void addVoter(String raft, Closure done);

        void removeVoter(String raft, Closure done);

        Status transfer(String raft);
    }

    /** A change did not complete. The message gives the reason. */
    private static final class NotDone extends Exception {
        private static final long serialVersionUID = 1;

        final Kind kind;

        NotDone(Kind kind, String why) {
            super(why);
            this.kind = kind;
        }

        static NotDone wrong(String why) {
            return new NotDone(Kind.WRONG, why);
        }

        static NotDone later(String why) {
            return new NotDone(Kind.NOT_NOW, why);
        }

        static NotDone unknown(String why) {
            return new NotDone(Kind.UNKNOWN, why);
        }
    }

    private record UnderWay(MemberChange change, List<Consumer<MemberOutcome>> waiting) {}

    private final String self;
    private final Members members;
    private final Consensus consensus;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Threads.named("whatnot-members-"));
    private @Nullable UnderWay underWay;
    private volatile @Nullable String concerned;

    public MembershipChanges(String self, Members members, Consensus consensus) {
        this.self = self;
        this.members = members;
        this.consensus = consensus;
    }

    public void close() {
        thread.shutdownNow();
    }

    /** Whether the given node is being added or promoted. */
    public boolean concerns(String raft) {
        return raft.equals(concerned);
    }

    @Override
    public synchronized boolean isBusy() {
        return underWay != null;
    }

    /** Starts a change, unless another is in progress. A duplicate request waits for the running change's outcome. */
    @Override
    public void change(MemberChange change, Consumer<MemberOutcome> told) {
        UnderWay now;
        synchronized (this) {
            now = underWay;
            if (now != null && now.change.equals(change) && now.waiting.size() < NodeConfig.VOTERS_MAX) {
                now.waiting.add(told);
                return;
            }
            if (now == null) {
                underWay = new UnderWay(change, new ArrayList<>(List.of(told)));
                thread.execute(() -> run(change));
                return;
            }
        }
        told.accept(new MemberOutcome(Kind.NOT_NOW, "another change of members is in progress: " + now.change));
    }

    private void run(MemberChange change) {
        MemberOutcome outcome;
        try {
            LOG.info("{} begins", change);
            carryOut(change);
            LOG.info("{} is done", change);
            outcome = MemberOutcome.DONE;
        } catch (NotDone e) {
            LOG.info("{} failed: {}", change, e.getMessage());
            outcome = new MemberOutcome(e.kind, String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            outcome = new MemberOutcome(Kind.UNKNOWN, "the leader is stopping");
        } catch (RuntimeException e) {
            LOG.error("{} failed", change, e);
            outcome = new MemberOutcome(Kind.UNKNOWN, "the leader failed: " + e);
        }
        List<Consumer<MemberOutcome>> waiting;
        synchronized (this) {
            waiting = underWay == null ? List.of() : List.copyOf(underWay.waiting);
            underWay = null;
            concerned = null;
        }
        MemberOutcome told = outcome;
        waiting.forEach(one -> one.accept(told));
    }

    private void carryOut(MemberChange change) throws NotDone, InterruptedException {
        switch (change.action()) {
            case ADD -> add(change.member(), true);
            case ADD_LEARNER -> add(change.member(), false);
            case PROMOTE -> promote(member(change.member()));
            case REMOVE -> remove(member(change.member()));
            case REPLACE -> replace(member(change.member()), change.other());
            case TRANSFER -> transfer(member(change.member()));
        }
    }

    /** Resolves a name or endpoint to a Raft endpoint. */
    private String member(String nameOrRaft) throws NotDone {
        boolean isEndpoint = Endpoints.isOne(nameOrRaft);
        String named = isEndpoint ? Endpoints.checked(nameOrRaft) : nameOrRaft;
        String found = members.find(named);
        if (found != null) {
            return found;
        }
        if (isEndpoint) {
            return named;
        }
        throw NotDone.wrong("\"" + nameOrRaft + "\" is not a member; the members are "
                + members.all().stream().map(members::nameOf).sorted().toList()
                + ". For a new node, give its endpoint for other nodes, host:port");
    }

    // ---- adding

    private void add(String nameOrRaft, boolean asVoter) throws NotDone, InterruptedException {
        String raft = member(nameOrRaft);
        if (consensus.voters().contains(raft)) {
            if (asVoter) {
                return;
            }
            throw NotDone.wrong(members.nameOf(raft) + " is a voter; remove it, and add a new node as a learner");
        }
        admit(raft);
        if (asVoter) {
            promote(raft);
        }
    }

    /** Adds the node as a learner, unless it already is one. */
    private void admit(String raft) throws NotDone, InterruptedException {
        if (consensus.learners().contains(raft)) {
            return;
        }
        if (consensus.learners().size() >= LEARNERS_MAX) {
            throw new NotDone(
                    Kind.TOO_MANY, "the cluster already has " + LEARNERS_MAX + " learners, which is the maximum");
        }
        WhoResponse who = newcomer(raft);
        concerned = raft;
        members.learn(who);
        addLearner("to add " + who.getName() + " as a learner", raft);
    }

    /** Requests the node's identity, and checks that the node may become a member. */
    private WhoResponse newcomer(String raft) throws NotDone, InterruptedException {
        WhoResponse who;
        try {
            who = members.ask(raft).get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Members.NotWho) {
                throw NotDone.wrong(reason(e) + ". Start it with its own name and endpoints, and add it again");
            }
            throw NotDone.later("the node at " + raft + " can't be added: " + reason(e)
                    + ". First start it with --join and an empty data folder, and give its endpoint for other nodes");
        }
        if (MembershipRules.isOfAnotherCluster(who, consensus)) {
            throw NotDone.wrong(
                    who.getName() + " at " + raft + " belongs to another cluster of the same name, whose voters"
                            + " are " + who.getVotersList()
                            + ". To move it to this cluster, remove it from that one, and start it"
                            + " under a new name, with an empty data folder and another endpoint for nodes");
        }
        if (who.getCounted()) {
            throw NotDone.wrong(who.getName() + " at " + raft
                    + " was a voter before, and may have cast votes that it does not know any more. Start it"
                    + " under a new name, with an empty data folder and another endpoint for nodes");
        }
        if (!who.getJoined()) {
            throw NotDone.wrong(who.getName() + " at " + raft + " was not started to join a cluster; start it with"
                    + " --join and an empty data folder");
        }
        return who;
    }

    private void promote(String raft) throws NotDone, InterruptedException {
        if (consensus.voters().contains(raft)) {
            return;
        }
        String name = members.nameOf(raft);
        if (!consensus.learners().contains(raft)) {
            throw NotDone.wrong(name + " is not a learner; add it first");
        }
        if (consensus.voters().size() >= NodeConfig.VOTERS_MAX) {
            throw new NotDone(
                    Kind.TOO_MANY,
                    "the cluster already has " + NodeConfig.VOTERS_MAX + " voters, which is the maximum; " + name
                            + " can stay a learner");
        }
        concerned = raft;
        awaitCaughtUp(raft, name);
        allow(MembershipRules.addition(views()));
        // A learner's replication does not count for commits, so JRaft must restart replication to it as a voter.
        removeLearner("to remove " + name + " as a learner", raft);
        try {
            step(
                    "to make " + name + " a voter",
                    done -> consensus.addVoter(raft, done),
                    () -> consensus.voters().contains(raft));
        } catch (NotDone e) {
            if (consensus.leads() && !consensus.voters().contains(raft)) {
                addLearner("to make " + name + " a learner again", raft);
            }
            throw e;
        }
    }

    /** Waits until the node has all entries committed before this call, and has stored the longest ttl. */
    private void awaitCaughtUp(String raft, String name) throws NotDone, InterruptedException {
        long wanted = consensus.appliedIndex();
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CATCH_UP_MILLIS);
        long heard = System.nanoTime();
        while (true) {
            requireLeading();
            try {
                WhoResponse who = members.ask(raft).get();
                heard = System.nanoTime();
                if (!who.getAmnesiac()
                        && who.getAppliedIndex() >= wanted
                        && who.getLongestTtlMillis() >= consensus.longestTtlMillis()) {
                    return;
                }
            } catch (ExecutionException e) {
                if (System.nanoTime() - heard > TimeUnit.MILLISECONDS.toNanos(SILENT_MILLIS)) {
                    throw NotDone.later(name + " does not answer, and stays a learner: " + reason(e));
                }
            }
            if (System.nanoTime() - end > 0) {
                throw NotDone.later(name + " has not caught up within " + CATCH_UP_MILLIS / 60_000
                        + " minutes, and stays a learner");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    // ---- removing

    private void remove(String raft) throws NotDone, InterruptedException {
        String name = members.nameOf(raft);
        if (consensus.learners().contains(raft)) {
            removeLearner("to remove " + name, raft);
        } else if (consensus.voters().contains(raft)) {
            if (consensus.voters().size() == 1) {
                throw NotDone.wrong(
                        name + " is the only voter, and can't be removed; to end the cluster, stop the node");
            }
            allow(MembershipRules.removal(views(), raft));
            step(
                    "to remove " + name,
                    done -> consensus.removeVoter(raft, done),
                    () -> !consensus.voters().contains(raft));
        }
    }

    /** Removes a dead voter before promoting the new one, and a live voter after, so the quorum is never weakened. */
    private void replace(String old, String nameOrRaft) throws NotDone, InterruptedException {
        String raft = member(nameOrRaft);
        if (raft.equals(old)) {
            throw NotDone.wrong(members.nameOf(raft) + " can't replace itself");
        }
        if (!consensus.voters().contains(raft)) {
            admit(raft);
            concerned = raft;
            awaitCaughtUp(raft, members.nameOf(raft));
        }
        boolean isWell =
                views().stream().filter(voter -> voter.raft().equals(old)).allMatch(MembershipRules.Voter::isWell);
        if (isWell) {
            promote(raft);
            remove(old);
        } else {
            remove(old);
            promote(raft);
        }
    }

    // ---- leadership

    private void transfer(String raft) throws NotDone, InterruptedException {
        String name = members.nameOf(raft);
        if (raft.equals(self)) {
            return;
        }
        if (!consensus.voters().contains(raft)) {
            throw NotDone.wrong(name + " is not a voter, and can't be the leader");
        }
        MembershipRules.Voter view = view(raft).join();
        if (!view.isWell()) {
            throw NotDone.later(
                    name + (view.answers() ? " has lost its data and has not caught up yet" : " does not answer"));
        }
        if (firstUpToDate(List.of(raft)) == null) {
            throw NotDone.later(name + " still applies older entries, or has just started; try again soon");
        }
        Status status = consensus.transfer(raft);
        if (!status.isOk()) {
            throw NotDone.later("leadership can't be handed over to " + name + " now: " + status.getErrorMsg());
        }
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SILENT_MILLIS);
        while (!raft.equals(consensus.leader())) {
            if (consensus.leads()) {
                throw NotDone.later(name + " did not become the leader in time");
            }
            if (System.nanoTime() - end > 0) {
                throw NotDone.unknown("there is no new leader yet");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS / 10);
        }
    }

    /** Returns a voter that could serve at once as the next leader; null if there is none. Blocks for up to 500 ms. */
    public @Nullable String successor() throws InterruptedException {
        List<String> others =
                consensus.voters().stream().filter(raft -> !raft.equals(self)).toList();
        return others.isEmpty() ? null : firstUpToDate(others);
    }

    /** The first of these voters that may lead and has applied all that this node has now; null if none does so soon. */
    private @Nullable String firstUpToDate(List<String> voters) throws InterruptedException {
        long wanted = consensus.appliedIndex();
        BlockingQueue<String> first = new ArrayBlockingQueue<>(1);
        for (long waited = 0; waited < SUCCESSOR_MILLIS; waited += POLL_MILLIS) {
            for (String raft : voters) {
                members.ask(raft).thenAccept(who -> {
                    if (!who.getAmnesiac() && !who.getQuiet() && who.getAppliedIndex() >= wanted) {
                        first.offer(raft);
                    }
                });
            }
            String found = first.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    // ---- helpers

    private void requireLeading() throws NotDone {
        if (!consensus.leads()) {
            throw NotDone.unknown("this node is no longer the leader");
        }
    }

    private static void allow(@Nullable String problem) throws NotDone {
        if (problem != null) {
            throw NotDone.later(problem);
        }
    }

    /** The current health of all voters. */
    private List<MembershipRules.Voter> views() {
        List<CompletableFuture<MembershipRules.Voter>> asked =
                consensus.voters().stream().map(this::view).toList();
        List<MembershipRules.Voter> views = new ArrayList<>();
        for (CompletableFuture<MembershipRules.Voter> view : asked) {
            views.add(view.join());
        }
        return views;
    }

    /** The health of a voter. The future always completes soon, and never fails. */
    private CompletableFuture<MembershipRules.Voter> view(String raft) {
        String name = members.nameOf(raft);
        if (raft.equals(self)) {
            return CompletableFuture.completedFuture(new MembershipRules.Voter(raft, name, true, false));
        }
        return members.ask(raft)
                .handle((who, failure) ->
                        new MembershipRules.Voter(raft, name, failure == null, failure == null && who.getAmnesiac()));
    }

    private void addLearner(String what, String raft) throws NotDone, InterruptedException {
        step(
                what,
                done -> consensus.addLearner(raft, done),
                () -> consensus.learners().contains(raft));
    }

    private void removeLearner(String what, String raft) throws NotDone, InterruptedException {
        step(
                what,
                done -> consensus.removeLearner(raft, done),
                () -> !consensus.learners().contains(raft));
    }

    /**
     * Makes one configuration change, and waits until it is committed and stored on this node. The other nodes may
     * commit it before it reaches this node's disk, and the next step uses the stored configuration.
     *
     * @param isKnown whether this node has stored the change
     */
    private void step(String what, Consumer<Closure> begin, BooleanSupplier isKnown)
            throws NotDone, InterruptedException {
        requireLeading();
        CompletableFuture<Status> done = new CompletableFuture<>();
        begin.accept(done::complete);
        Status status;
        try {
            status = done.get(STEP_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw NotDone.unknown("it takes longer than " + STEP_MILLIS / 1_000 + " s " + what);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
        if (status.getRaftError() == RaftError.ECATCHUP || status.getRaftError() == RaftError.EBUSY) {
            throw NotDone.later("it was not possible " + what + ": " + status.getErrorMsg());
        }
        if (!status.isOk()) {
            throw NotDone.unknown("it is not known whether it was possible " + what + ": " + status.getErrorMsg());
        }
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STEP_MILLIS);
        while (!isKnown.getAsBoolean() && consensus.leads() && System.nanoTime() - end < 0) {
            TimeUnit.MILLISECONDS.sleep(KNOWN_MILLIS);
        }
    }

    private static String reason(ExecutionException e) {
        Throwable cause = e.getCause();
        return String.valueOf(cause == null ? e.getMessage() : cause.getMessage());
    }
}
