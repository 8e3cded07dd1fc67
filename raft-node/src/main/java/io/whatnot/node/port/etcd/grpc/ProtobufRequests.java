package io.whatnot.node.port.etcd.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.Status.Code;
import io.whatnot.core.protocol.FieldLimit;
import io.whatnot.node.port.etcd.connection.RefusedCall;

/** Parses requests, within the limits on their fields and their nesting. */
final class ProtobufRequests {
    private ProtobufRequests() {}

    @SuppressWarnings("unchecked") // a message's parser returns messages of its class
    static <Q extends Message> Q parse(Q prototype, ByteString bytes) throws RefusedCall {
        try {
            FieldLimit.check(prototype.getDescriptorForType(), bytes);
            return (Q) prototype.getParserForType().parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new RefusedCall(
                    Code.INVALID_ARGUMENT,
                    "the request is not a valid "
                            + prototype.getDescriptorForType().getName() + ": " + e.getMessage());
        }
    }
}
