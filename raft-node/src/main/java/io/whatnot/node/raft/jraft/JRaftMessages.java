package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter;
import com.alipay.sofa.jraft.entity.LocalStorageOutter;
import com.alipay.sofa.jraft.entity.RaftOutter;
import com.alipay.sofa.jraft.entity.codec.v2.LogOutter;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import java.util.List;

/** The protobuf messages of JRaft that a node uses. */
public final class JRaftMessages {
    /** The classes in which they are nested. */
    public static final List<Class<?>> FILES = List.of(
            RpcRequests.class, RaftOutter.class, LogOutter.class, LocalStorageOutter.class, LocalFileMetaOutter.class);

    private JRaftMessages() {}
}
