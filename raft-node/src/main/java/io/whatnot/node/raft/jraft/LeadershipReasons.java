package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;

/** Explains to operators why a leadership ended. JRaft's own messages are written for its developers. */
public final class LeadershipReasons {
    private LeadershipReasons() {}

    /** Why this node does not lead any more. */
    public static String ofLeader(Status status) {
        return status.getRaftError() == RaftError.ERAFTTIMEDOUT
                ? "a majority did not answer in time. The other nodes may just be slow"
                : common(status);
    }

    /** Why this node does not follow its leader any more. */
    public static String ofFollower(Status status, boolean isVoter) {
        if (status.getRaftError() != RaftError.ERAFTTIMEDOUT) {
            return common(status);
        }
        if (!isVoter) {
            return "it does not answer";
        }
        // JRaft has one code for both cases. A follower asks for votes without a time-out only if its leader told it
        // to.
        return status.getErrorMsg().contains("request_vote")
                ? "it has asked this node to become the leader"
                : "it does not answer. This node starts an election";
    }

    private static String common(Status status) {
        return switch (status.getRaftError()) {
            case EHIGHERTERMREQUEST, EHIGHERTERMRESPONSE, EVOTEFORCANDIDATE -> "another node has started an election";
            case ENEWLEADER -> "there is a new leader";
            case ETRANSFERLEADERSHIP -> "it is handing leadership over to another node";
            case ESHUTDOWN -> "this node is stopping";
            case ELEADERREMOVED -> "this node was removed from the cluster";
            default -> status.getErrorMsg();
        };
    }
}
