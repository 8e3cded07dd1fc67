package io.whatnot.node.members.fixed.changes;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/** Tells what a test wants; changes are to go another way. */
class FakeConsensus implements MembershipChanges.Consensus {
    final List<String> voters;
    final List<String> learners;
    boolean leads = true;
    private final LongSupplier applied;

    FakeConsensus(LongSupplier applied, List<String> voters, List<String> learners) {
        this.applied = applied;
        this.voters = new CopyOnWriteArrayList<>(voters);
        this.learners = new CopyOnWriteArrayList<>(learners);
    }

    @Override
    public boolean leads() {
        return leads;
    }

    @Override
    public List<String> voters() {
        return List.copyOf(voters);
    }

    @Override
    public List<String> learners() {
        return List.copyOf(learners);
    }

    @Override
    public String leader() {
        return voters.get(0);
    }

    @Override
    public long appliedIndex() {
        return applied.getAsLong();
    }

    @Override
    public long clusterId() {
        return 7;
    }

    @Override
    public long longestTtlMillis() {
        return 0;
    }

    @Override
    public void addLearner(String raft, Closure done) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void removeLearner(String raft, Closure done) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void addVoter(String raft, Closure done) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void removeVoter(String raft, Closure done) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Status transfer(String raft) {
        throw new UnsupportedOperationException();
    }
}
