package io.whatnot.node.raft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;

/** Explains to operators why a leadership ended. JRaft's own messages are written for its developers. */
final class LeadershipReasons {
    private LeadershipReasons() {}

    /** Why this node does not lead any more. */
    static String ofLeader(Status status) {
        return status.getRaftError() == RaftError.ERAFTTIMEDOUT
                ? "a majority did not answer in time. The other nodes may just be slow"
                : common(status);
    }

    /** Why this node does not follow its leader any more. */
    static String ofFollower(Status status) {
        return status.getRaftError() == RaftError.ERAFTTIMEDOUT
                ? "it does not answer. This node starts an election"
                : common(status);
    }

    private static String common(Status status) {
        return switch (status.getRaftError()) {
            case EHIGHERTERMREQUEST, EHIGHERTERMRESPONSE, EVOTEFORCANDIDATE -> "another node has started an election";
            case ENEWLEADER -> "there is a new leader";
            case ETRANSFERLEADERSHIP -> "leadership was handed over to another node";
            case ESHUTDOWN -> "this node is stopping";
            case ELEADERREMOVED -> "this node was removed from the cluster";
            default -> status.getErrorMsg();
        };
    }
}
