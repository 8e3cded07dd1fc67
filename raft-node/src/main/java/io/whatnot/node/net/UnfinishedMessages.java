package io.whatnot.node.net;

import io.whatnot.core.grpc.Code;
import io.whatnot.core.grpc.Messages;
import io.whatnot.core.grpc.StatusException;

/** Bounds the messages that are still arriving on one connection. A refused call can be repeated, also at another node. */
record UnfinishedMessages(MemoryBudget.Share share) implements Messages.Memory {
    @Override
    public void reserve(int bytes) throws StatusException {
        if (!share.tryTake(bytes)) {
            throw new StatusException(
                    Code.UNAVAILABLE,
                    "the node has no room for a message of " + bytes
                            + " bytes, because too many large messages are still arriving. Send it again, or give the node more heap");
        }
    }

    @Override
    public void release(int bytes) {
        share.release(bytes);
    }
}
