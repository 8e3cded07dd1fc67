package io.whatnot.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.GeneratedMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.node.raft.jraft.JRaftMessages;
import io.whatnot.node.raft.v1.ElasticMessages;
import java.util.List;
import java.util.logging.Filter;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * Uses each class of messages before a node starts in an application. That has two reasons.
 *
 * <p>A class whose initializer meets an {@link OutOfMemoryError} is unusable for the life of the JVM, and rare messages are
 * first needed when something goes wrong.
 *
 * <p>Protobuf warns once of each of JRaft's old classes, that hostile input can keep its parser busy. Only members send
 * such messages, so these warnings are dropped. Those about the application's own classes stay.
 */
final class MessageClasses {
    private static final String JRAFT = "com.alipay.sofa.jraft.";
    private static final List<Class<?>> FILES = Stream.concat(
                    Stream.of(V1.class, ElasticMessages.class), JRaftMessages.FILES.stream())
            .toList();

    private MessageClasses() {}

    static synchronized void useAll() {
        Logger protobuf = Logger.getLogger(GeneratedMessage.class.getName());
        Filter earlier = protobuf.getFilter();
        protobuf.setFilter(warning -> !String.valueOf(warning.getMessage()).contains(JRAFT)
                && (earlier == null || earlier.isLoggable(warning)));
        try {
            for (Class<?> file : FILES) {
                use(file);
            }
        } catch (ReflectiveOperationException | InvalidProtocolBufferException e) {
            throw new LinkageError("a class of messages can't be used; check the version of protobuf-java", e);
        } finally {
            protobuf.setFilter(earlier);
        }
    }

    private static void use(Class<?> type) throws ReflectiveOperationException, InvalidProtocolBufferException {
        if (Message.class.isAssignableFrom(type) && type.getName().startsWith(JRAFT)) {
            Message empty = (Message) type.getMethod("getDefaultInstance").invoke(null);
            empty.getParserForType().parsePartialFrom(ByteString.EMPTY);
        } else if (type.isEnum() || Message.class.isAssignableFrom(type)) {
            Class.forName(type.getName(), true, type.getClassLoader());
        }
        for (Class<?> nested : type.getDeclaredClasses()) {
            use(nested);
        }
    }
}
