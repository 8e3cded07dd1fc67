package io.whatnot.node.etcd.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** Passes messages as bytes. Replies are encoded already, and a request that can't be parsed needs a clear error. */
enum EncodedMessages implements Marshaller<ByteString> {
    INSTANCE;

    @Override
    public InputStream stream(ByteString message) {
        return new Outgoing(message);
    }

    @Override
    public ByteString parse(InputStream stream) {
        try {
            if (!(stream instanceof KnownLength)) {
                return ByteString.readFrom(stream);
            }
            byte[] bytes = new byte[stream.available()];
            return UnsafeByteOperations.unsafeWrap(bytes, 0, stream.readNBytes(bytes, 0, bytes.length));
        } catch (IOException e) {
            throw Status.INTERNAL
                    .withDescription("the message can't be read")
                    .withCause(e)
                    .asRuntimeException();
        }
    }

    /** Lets gRPC copy the bytes straight into its buffers. */
    private static final class Outgoing extends InputStream implements KnownLength, Drainable {
        private final ByteString message;
        /** Not null once someone has begun to read instead of draining. */
        private @Nullable InputStream rest;

        Outgoing(ByteString message) {
            this.message = message;
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            if (rest != null) {
                return (int) rest.transferTo(target);
            }
            rest = InputStream.nullInputStream();
            message.writeTo(target);
            return message.size();
        }

        @Override
        public int available() throws IOException {
            return rest == null ? message.size() : rest.available();
        }

        @Override
        public int read() throws IOException {
            return rest().read();
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            return rest().read(target, offset, length);
        }

        private InputStream rest() {
            if (rest == null) {
                rest = message.newInput();
            }
            return rest;
        }
    }
}
