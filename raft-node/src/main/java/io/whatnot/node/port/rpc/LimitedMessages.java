package io.whatnot.node.port.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.whatnot.core.protocol.FieldLimit;
import java.io.IOException;
import java.io.InputStream;

/** Parses the messages of a service only after the {@link FieldLimit} has let them through. */
final class LimitedMessages<T> implements Marshaller<T> {
    private final PrototypeMarshaller<T> parser;

    private LimitedMessages(PrototypeMarshaller<T> parser) {
        this.parser = parser;
    }

    /** Wraps a service so that its requests are checked against the limit. */
    static ServerServiceDefinition of(ServerServiceDefinition service) {
        ServerServiceDefinition.Builder limited =
                ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
        service.getMethods().forEach(method -> limited.addMethod(of(method)));
        return limited.build();
    }

    private static <Q, P> ServerMethodDefinition<Q, P> of(ServerMethodDefinition<Q, P> method) {
        MethodDescriptor<Q, P> descriptor = method.getMethodDescriptor();
        LimitedMessages<Q> requests = new LimitedMessages<>((PrototypeMarshaller<Q>) descriptor.getRequestMarshaller());
        return ServerMethodDefinition.create(
                descriptor.toBuilder(requests, descriptor.getResponseMarshaller())
                        .build(),
                method.getServerCallHandler());
    }

    @Override
    public InputStream stream(T message) {
        return parser.stream(message);
    }

    @Override
    public T parse(InputStream stream) {
        try {
            if (!(parser.getMessagePrototype() instanceof Message prototype)
                    || stream.available() < FieldLimit.CHECKED_FROM_BYTES) {
                return parser.parse(stream);
            }
            ByteString bytes = ByteString.readFrom(stream);
            FieldLimit.check(prototype.getDescriptorForType(), bytes);
            return parser.parse(bytes.newInput());
        } catch (InvalidProtocolBufferException e) {
            throw Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException();
        } catch (IOException e) {
            throw Status.INTERNAL
                    .withDescription("the message can't be read")
                    .withCause(e)
                    .asRuntimeException();
        }
    }
}
