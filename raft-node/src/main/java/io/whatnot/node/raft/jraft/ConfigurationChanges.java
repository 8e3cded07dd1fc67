package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.node.raft.transport.PeerIds;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes changes of members to JRaft. Each reports to its closure, and none throws. */
public final class ConfigurationChanges {
    private final Supplier<@Nullable Node> node;

    /** The supplier returns null while JRaft is not running. */
    public ConfigurationChanges(Supplier<@Nullable Node> node) {
        this.node = node;
    }

    /**
     * A new learner asks for a read index, which is that of this change. No commit notice follows an entry of the configuration, so
     * this appends one that changes nothing. Otherwise the learner would wait for the next heartbeat.
     */
    public void addLearner(String member, Closure done) {
        change(done, (leader, then) -> {
            leader.addLearners(List.of(PeerIds.of(member)), then);
            appendEmptyEntry(leader);
        });
    }

    public void removeLearner(String member, Closure done) {
        change(done, (leader, then) -> leader.removeLearners(List.of(PeerIds.of(member)), then));
    }

    /**
     * JRaft notices that the new voter has caught up only from an answer to an append, and misses an answer that comes
     * very early. In an idle cluster it would then wait for ever, so this also appends an entry that changes nothing.
     */
    public void addVoter(String member, Closure done) {
        change(done, (leader, then) -> {
            leader.addPeer(PeerIds.of(member), then);
            appendEmptyEntry(leader);
        });
    }

    public void removeVoter(String member, Closure done) {
        change(done, (leader, then) -> leader.removePeer(PeerIds.of(member), then));
    }

    private static void appendEmptyEntry(Node leader) {
        Task empty = new Task();
        empty.setData(ByteBuffer.wrap(ReplicatedLog.emptyEntry()));
        leader.apply(empty);
    }

    private void change(Closure done, BiConsumer<Node, Closure> how) {
        Node running = node.get();
        if (running == null) {
            done.run(new Status(RaftError.EPERM, "the node is not running"));
            return;
        }
        try {
            how.accept(running, done);
        } catch (IllegalArgumentException | IllegalStateException e) {
            // JRaft throws these if the configuration has just changed.
            done.run(new Status(RaftError.EBUSY, "%s", e.getMessage()));
        }
    }
}
