package io.whatnot.core.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * Refuses messages with very many fields before they are parsed. An empty message within another takes two bytes when it is sent, and fifty when it is
 * parsed: a few such frames would fill the heap.
 */
public final class FieldLimit {
    /** The maximum number of fields in a message, including nested messages. */
    public static final int FIELDS_MAX = 100_000;

    /** Smaller messages can't do harm, and are not checked. */
    public static final int CHECKED_FROM_BYTES = 64 << 10;

    private static final int DEPTH_MAX = 50;

    private int fields;

    private FieldLimit() {}

    /**
     * Counts the fields.
     *
     * @throws InvalidProtocolBufferException if there are more than {@link #FIELDS_MAX}, or the message is malformed
     */
    public static void check(Descriptor type, ByteString bytes) throws InvalidProtocolBufferException {
        if (bytes.size() < CHECKED_FROM_BYTES) {
            return;
        }
        try {
            new FieldLimit().count(type, bytes.newCodedInput(), 0);
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException e) {
            throw new InvalidProtocolBufferException(e);
        }
    }

    private void count(Descriptor type, CodedInputStream input, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new InvalidProtocolBufferException("messages are nested more than " + DEPTH_MAX + " levels deep");
        }
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            if (++fields > FIELDS_MAX) {
                throw new InvalidProtocolBufferException("a message of type " + type.getName() + " has more than "
                        + FIELDS_MAX + " fields; send several smaller ones");
            }
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field != null
                    && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int outer = input.pushLimit(input.readRawVarint32());
                count(field.getMessageType(), input, depth + 1);
                input.popLimit(outer);
            } else {
                input.skipField(tag);
            }
        }
    }
}
