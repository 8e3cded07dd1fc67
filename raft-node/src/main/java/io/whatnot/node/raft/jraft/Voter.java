package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.google.protobuf.Message;
import java.util.List;
import java.util.function.Supplier;

/** What elections need to know of this node, besides what JRaft knows. */
public interface Voter {
    long term();

    /** The old and new voters of the latest configuration. */
    List<String> voters();

    /** Whether this node may become a candidate before its leader has timed out. */
    boolean mayStand();

    /**
     * Answers a request for a vote.
     *
     * @param byRaft casts the vote as Raft's rules say
     */
    Message vote(RequestVoteRequest request, Supplier<Message> byRaft);
}
