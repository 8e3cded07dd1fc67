package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import java.util.concurrent.TimeUnit;

/**
 * Transfers leadership, so that the cluster need not wait for an election timeout when its leader stops. JRaft stops
 * reporting the node as leader once the transfer begins. But the node must keep running until its successor has caught
 * up and been asked to take over.
 *
 * <p>A new leader serves no client until it has applied all committed entries. So the successor is the first voter that
 * has applied its log and has not just restarted. If none is ready soon, JRaft chooses the follower with the longest
 * log. If the hand-over fails, the leader stops anyway, and the others hold an election.
 *
 * <p>At SIGTERM, a leader looks for such a voter for up to 500 ms. Then it waits up to 300 ms until its clients have
 * moved.
 */
public final class HandOver {
    private static final long TRANSFER_MILLIS = 2_000;
    private static final long POLL_MILLIS = 2;

    private HandOver() {}

    /** Waits for the transfer, and returns whether this node now follows another. */
    public static boolean to(Node running, PeerId successor) throws InterruptedException {
        Status status = running.transferLeadershipTo(successor);
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TRANSFER_MILLIS);
        while (status.isOk() && System.nanoTime() - end < 0) {
            PeerId leader = running.getLeaderId();
            if (running.getNodeState() == State.STATE_FOLLOWER && leader != null && !leader.isEmpty()) {
                return true;
            }
            if (running.getNodeState() == State.STATE_LEADER) {
                return false; // the other node did not take over
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return false;
    }
}
