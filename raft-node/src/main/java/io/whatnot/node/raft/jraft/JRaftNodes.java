package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.whatnot.node.raft.transport.RaftNodeOptions;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and stops JRaft's nodes, together with what they need of the whole process. */
public final class JRaftNodes {
    private static final Logger LOG = LoggerFactory.getLogger(JRaftNodes.class);

    private JRaftNodes() {}

    /**
     * Returns null if JRaft refuses its log and snapshots.
     *
     * @param descriptions see {@link JRaftGlobals#keepDescriptionsIn}
     * @param queues null if JRaft keeps its own threads
     */
    public static @Nullable Node start(
            String group,
            PeerId self,
            RaftNodeOptions options,
            Path descriptions,
            boolean ownsProcess,
            @Nullable JRaftQueues queues) {
        JRaftGlobals.INSTANCE.acquire(options, descriptions, ownsProcess);
        NodeManager.getInstance().addAddress(self.getEndpoint());
        Node made = new NodeImpl(group, self); // JRaft's factory would pull its command line into whatnot-all
        boolean started = false;
        try {
            if (queues != null) {
                queues.attach(made, group);
            }
            started = IdleRaftTimerFactory.init(made, options);
            if (started && queues != null) {
                queues.moveReads(Objects.requireNonNull(options.scheduler()));
            }
        } catch (IllegalStateException e) {
            LOG.error("JRaft can't start", e);
        } finally {
            if (!started) {
                made.shutdown(); // it has threads already
                release(self, options);
            }
        }
        return started ? made : null;
    }

    /** Stops JRaft. An interrupt does not end the wait, because JRaft may write to the folder until it has stopped. */
    public static void stop(Node running) {
        boolean interrupted = Thread.interrupted();
        running.shutdown();
        while (true) {
            try {
                running.join();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        release(running.getNodeId().getPeerId(), running.getOptions());
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static void release(PeerId self, NodeOptions options) {
        JRaftGlobals.INSTANCE.release(options);
        NodeManager.getInstance().removeAddress(self.getEndpoint());
    }
}
