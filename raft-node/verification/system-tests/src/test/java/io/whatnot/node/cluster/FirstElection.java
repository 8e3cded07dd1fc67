package io.whatnot.node.cluster;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.Utils;
import io.whatnot.core.protocol.v1.V1;
import java.lang.reflect.Field;
import java.lang.reflect.Method;

/**
 * Spares a new test cluster the wait for its long election time-out. It never helps with a later election, because tests
 * must show that nodes begin those by themselves.
 */
public final class FirstElection {
    private FirstElection() {}

    /** Whether that node is in a cluster which has never had a candidate. */
    public static boolean isDue(V1.StatusReply status) {
        return status.getTerm() == 0 && status.getRole().equals("electing");
    }

    /**
     * Lets a node in this JVM ask for pre-votes now. That has no effect while the others are not ready, so call it again.
     * It uses only JRaft, and so works with the jars of a release too.
     */
    public static void begin(String raftEndpoint) {
        int port = Integer.parseInt(raftEndpoint.substring(raftEndpoint.lastIndexOf(':') + 1));
        for (Node node : NodeManager.getInstance().getAllNodes()) {
            if (node.getNodeId().getPeerId().getPort() == port) {
                timeOut(node);
            }
        }
    }

    private static void timeOut(Node node) {
        try {
            Field lastHeard = NodeImpl.class.getDeclaredField("lastLeaderTimestamp");
            Method electionTimeout = NodeImpl.class.getDeclaredMethod("handleElectionTimeout");
            lastHeard.setAccessible(true);
            electionTimeout.setAccessible(true);
            lastHeard.setLong(node, Utils.monotonicMs() - node.getOptions().getElectionTimeoutMs());
            electionTimeout.invoke(node);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of jraft-core does not fit", e);
        }
    }
}
