package io.whatnot.core.wire.plain;

import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;

/** What both ends of a stream with plain frames have in common. */
final class PlainMessages {
    /** The header of a call in which the client gives the stream's number. */
    static final Metadata.Key<String> NUMBER = Metadata.Key.of("whatnot-plain", Metadata.ASCII_STRING_MARSHALLER);

    private PlainMessages() {}

    /** Only streams gain by plain frames. */
    static boolean suit(MethodDescriptor<?, ?> method) {
        return method.getType() == MethodDescriptor.MethodType.BIDI_STREAMING;
    }

    /** Parses a message as gRPC would, so a method's own checks apply. */
    static <T> T parse(MethodDescriptor.Marshaller<T> marshaller, ByteBuf content) {
        return marshaller.parse(new Content(content));
    }

    static Status tooLarge(int bytes, int bytesMax) {
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "a message has " + bytes + " bytes, and may have at most " + bytesMax);
    }

    private static final class Content extends ByteBufInputStream implements KnownLength {
        Content(ByteBuf bytes) {
            super(bytes);
        }
    }
}
