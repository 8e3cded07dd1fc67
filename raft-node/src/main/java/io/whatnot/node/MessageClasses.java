package io.whatnot.node;

import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.Message;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.node.raft.v1.ElasticMessages;
import java.util.List;

/**
 * A class whose initializer meets an {@link OutOfMemoryError} is unusable for the life of the JVM. Messages that are rare
 * are first needed when something goes wrong, so an instance initializes them while the application's heap has room.
 */
final class MessageClasses {
    private MessageClasses() {}

    static void initialize() {
        for (Class<?> file : List.of(V1.class, ElasticMessages.class, RpcRequests.class)) {
            for (Class<?> type : file.getDeclaredClasses()) {
                if (Message.class.isAssignableFrom(type) || type.isEnum()) {
                    initialize(type);
                }
            }
        }
    }

    private static void initialize(Class<?> type) {
        try {
            Class.forName(type.getName(), true, type.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new LinkageError(type + " is loaded, but can't be found", e);
        }
    }
}
