package io.whatnot.node.etcd.oracle;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.whatnot.node.port.etcd.v3.ResponseHeader;
import java.util.function.UnaryOperator;

/** Changes and prints messages of any type. */
final class Messages {
    private static final int CHARACTERS_MAX = 6_000;

    private Messages() {}

    /** Applies a change to each message in this one, and then to this one. */
    static Message rewrite(Message message, UnaryOperator<Message> change) {
        Message.Builder changed = null;
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                continue;
            }
            int count = field.isRepeated() ? message.getRepeatedFieldCount(field) : message.hasField(field) ? 1 : 0;
            for (int i = 0; i < count; i++) {
                var before =
                        (Message) (field.isRepeated() ? message.getRepeatedField(field, i) : message.getField(field));
                Message after = rewrite(before, change);
                if (!after.equals(before)) {
                    changed = changed == null ? message.toBuilder() : changed;
                    changed = field.isRepeated()
                            ? changed.setRepeatedField(field, i, after)
                            : changed.setField(field, after);
                }
            }
        }
        return change.apply(changed == null ? message : changed.build());
    }

    /** The revision in the header of a reply. */
    static long revisionOf(Message reply) {
        return ((ResponseHeader) reply.getField(reply.getDescriptorForType().findFieldByName("header"))).getRevision();
    }

    static String print(Message message) {
        return shorten("{ " + TextFormat.printer().emittingSingleLine(true).printToString(message) + "}");
    }

    static String shorten(String text) {
        return text.length() <= CHARACTERS_MAX
                ? text
                : text.substring(0, CHARACTERS_MAX) + " ... (" + text.length() + " characters)";
    }
}
