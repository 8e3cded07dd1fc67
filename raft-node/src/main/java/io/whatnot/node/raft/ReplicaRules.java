package io.whatnot.node.raft;

import com.alipay.sofa.jraft.Node;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.state.State;
import io.whatnot.node.raft.jraft.Voter;
import io.whatnot.node.raft.log.Voters;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.VoteInterceptor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Replica} leaves to its kind of cluster: who the members are, who may vote, and when an epoch begins.
 * Members are named as in {@link PeerIds}. No method blocks, unless it says so.
 */
public interface ReplicaRules extends Voter, VoteInterceptor {
    /** This member. */
    String self();

    /** This member's name for operators. */
    String name();

    /** The latest configuration, committed or not. */
    Voters configuration();

    @Override
    default List<String> voters() {
        return configuration().all();
    }

    /** The voters and learners, including this member. */
    List<String> members();

    /** The voters that are asked for their users. */
    default List<String> keepersOfUsers() {
        return voters();
    }

    /** Where clients reach a member; null if unknown. */
    @Nullable
    String clientEndpoint(String member);

    /** What the node's log calls a member. */
    default String describe(String member) {
        return member;
    }

    /** Whether this member, if it leads, may answer for the cluster. If it must begin an epoch, that comes first. */
    boolean serves(State state);

    /** Whether members and leaders change in each update of an application. */
    default boolean areChangesRoutine() {
        return false;
    }

    /** See {@link ReplicatedLog#whyFenced}. */
    default String whyFenced() {
        return "";
    }

    /** Whether this member is known to hang. JRaft then sends no requests. */
    default boolean hangs() {
        return false;
    }

    /** Whether a read index holds that JRaft has just confirmed on this leader. */
    default boolean trustsReadIndex(Node leader) {
        return true;
    }

    /** This member has won that term. Returns null unless it must begin an epoch. */
    ReplicatedLog.@Nullable Reforming won(long term);

    /** The engine has been told of another leader, or of none. */
    default void leaderChanged() {}

    /** A snapshot with this configuration is about to replace the state. May write to the disk. */
    void restoring(Voters configuration);

    /** An entry or a snapshot has changed the state. */
    void changed(State state);

    /** All entries that are known to be committed have been applied. */
    void applied();
}
