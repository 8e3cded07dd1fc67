package com.alipay.sofa.jraft.rpc;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.google.protobuf.Message;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * Takes the place of JRaft's class of this name. That one finds its messages by class names in a binary file, which no relocation changes.
 * With Whatnot's transport and storage, JRaft needs it only to read the index of a snapshot.
 */
@NullMarked
public final class ProtobufMsgFactory {
    private ProtobufMsgFactory() {}

    /** There is nothing to load. */
    public static void load() {}

    public static Message newMessageByProtoClassName(String name, byte[] bytes) throws IOException {
        if (!name.equals(LocalSnapshotPbMeta.getDescriptor().getFullName())) {
            throw new IOException("the file has a " + name + ", and not the index of a snapshot");
        }
        return LocalSnapshotPbMeta.parseFrom(bytes);
    }
}
