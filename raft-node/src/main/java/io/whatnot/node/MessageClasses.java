package io.whatnot.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.GeneratedMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.whatnot.node.raft.jraft.JRaftMessages;
import io.whatnot.node.raft.v1.ElasticMessages;
import java.util.Arrays;
import java.util.List;
import java.util.logging.Filter;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import org.apache.commons.lang3.StringUtils;

/**
 * Uses each class of the messages between members before a node starts in an application. That has two reasons.
 *
 * <p>A class whose initializer meets an {@link OutOfMemoryError} is unusable for the life of the JVM, and rare messages are
 * first needed when something goes wrong. The clients' messages are not needed to recover, and would add 300 classes.
 *
 * <p>Protobuf warns once of each of JRaft's old classes, that hostile input can keep its parser busy. Only members send
 * such messages, so these warnings are dropped. Those about the application's own classes stay.
 */
final class MessageClasses {
    private static final String JRAFT = "com.alipay.sofa.jraft.";

    private MessageClasses() {}

    static synchronized void useAll() {
        Logger protobuf = Logger.getLogger(GeneratedMessage.class.getName());
        Filter earlier = protobuf.getFilter();
        protobuf.setFilter(warning -> !String.valueOf(warning.getMessage()).contains(JRAFT)
                && (earlier == null || earlier.isLoggable(warning)));
        try {
            initialize(
                    ElasticMessages.class,
                    ElasticMessages.getDescriptor().getMessageTypes(),
                    ElasticMessages.getDescriptor().getEnumTypes());
            for (Class<?> file : JRaftMessages.FILES) {
                use(file);
            }
        } catch (ReflectiveOperationException | InvalidProtocolBufferException e) {
            throw new LinkageError("a class of messages can't be used; check the version of protobuf-java", e);
        } finally {
            protobuf.setFilter(earlier);
        }
    }

    /** Finds the nested classes by their names, because reflection would load all builders too, which have no initializers. */
    private static void initialize(Class<?> outer, List<Descriptor> messages, List<EnumDescriptor> enums)
            throws ClassNotFoundException {
        for (EnumDescriptor each : enums) {
            initialize(outer, each.getName());
        }
        for (Descriptor message : messages) {
            if (!message.getOptions().getMapEntry()) {
                Class<?> type = initialize(outer, message.getName());
                initialize(type, message.getNestedTypes(), message.getEnumTypes());
                for (OneofDescriptor choice : message.getRealOneofs()) {
                    initialize(
                            type,
                            Arrays.stream(choice.getName().split("_"))
                                    .map(StringUtils::capitalize)
                                    .collect(Collectors.joining("", "", "Case")));
                }
            }
        }
    }

    private static Class<?> initialize(Class<?> outer, String nested) throws ClassNotFoundException {
        return Class.forName(outer.getName() + "$" + nested, true, outer.getClassLoader());
    }

    /** With the oldest protobuf that a node supports, JRaft's messages have no descriptors. */
    private static void use(Class<?> type) throws ReflectiveOperationException, InvalidProtocolBufferException {
        if (Message.class.isAssignableFrom(type)) {
            Message empty = (Message) type.getMethod("getDefaultInstance").invoke(null);
            empty.getParserForType().parsePartialFrom(ByteString.EMPTY);
        } else if (type.isEnum()) {
            Class.forName(type.getName(), true, type.getClassLoader());
        }
        for (Class<?> nested : type.getDeclaredClasses()) {
            use(nested);
        }
    }
}
