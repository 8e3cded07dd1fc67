package io.whatnot.node.faults.elastic;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.google.common.collect.MoreCollectors;
import io.whatnot.core.wire.Endpoints;
import java.lang.reflect.Field;
import java.util.concurrent.locks.Lock;

/** JRaft's lock of a node, which an {@link OutOfMemoryError} can leave held. The node's heartbeats don't need it. */
public final class RaftLock {
    private RaftLock() {}

    /** Takes the lock of the instance in this process that has this endpoint for clients, and returns it. */
    public static Lock take(String endpoint) throws ReflectiveOperationException {
        int port = Endpoints.address(endpoint).getPort() + 1;
        Node node = NodeManager.getInstance().getAllNodes().stream()
                .filter(each -> each.getNodeId().getPeerId().getPort() == port)
                .collect(MoreCollectors.onlyElement());
        Field field = NodeImpl.class.getDeclaredField("writeLock");
        field.setAccessible(true);
        Lock lock = (Lock) field.get(node);
        lock.lock();
        return lock;
    }
}
