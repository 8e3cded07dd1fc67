package io.whatnot.node.members.fixed.recovery;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a node to a later term. JRaft has no public method for this, but like every Raft node it adopts the term of a
 * candidate. The candidate here claims an empty log, so it gets no vote.
 */
public final class TermJump {
    private static final Logger LOG = LoggerFactory.getLogger(TermJump.class);

    private TermJump() {}

    /** Returns when the term is on disk. A leader steps down. The node's log must not be empty. */
    public static void to(long term, Node node) {
        LOG.info(
                "An administrator raises the tokens to epoch {}. The nodes first elect a leader in a later term.",
                term);
        String self = node.getNodeId().getPeerId().toString();
        ((RaftServerService) node)
                .handleRequestVoteRequest(RequestVoteRequest.newBuilder()
                        .setGroupId(node.getGroupId())
                        .setServerId(self)
                        .setPeerId(self)
                        .setTerm(term)
                        .setLastLogTerm(0)
                        .setLastLogIndex(0)
                        .setPreVote(false)
                        .build());
    }
}
