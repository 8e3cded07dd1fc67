package io.whatnot.node.port.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.Value;
import java.io.IOException;

/**
 * Receives the fields of a protobuf message, and counts or writes their bytes. Replies with keys are encoded this way,
 * straight from the state's records. So their size is known before any memory is spent, and each value is copied once.
 */
abstract class Fields {
    /** Describes a value as a message. It is called several times, and must give the same fields each time. */
    interface Layout<T> {
        void describe(T value, Fields fields);
    }

    static <T> long size(Layout<T> layout, T value) {
        Counter counter = new Counter();
        layout.describe(value, counter);
        return counter.bytes;
    }

    static <T> ByteString encode(Layout<T> layout, T value) {
        return encode(layout, value, size(layout, value));
    }

    static <T> ByteString encode(Layout<T> layout, T value, long size) {
        byte[] bytes = new byte[Math.toIntExact(size)];
        Writer writer = new Writer(CodedOutputStream.newInstance(bytes));
        layout.describe(value, writer);
        writer.out.checkNoSpaceLeft();
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** A field of type int64 or uint64, which is left out if it is 0. */
    abstract void number(int field, long number);

    final void flag(int field, boolean flag) {
        number(field, flag ? 1 : 0);
    }

    abstract void key(int field, Key key);

    /** A field of bytes, which is left out if it is empty. */
    abstract void value(int field, Value value);

    abstract void message(int field, Message message);

    abstract <T> void message(int field, Layout<T> layout, T value);

    private static final class Counter extends Fields {
        long bytes;

        @Override
        void number(int field, long number) {
            bytes += number == 0 ? 0 : CodedOutputStream.computeInt64Size(field, number);
        }

        @Override
        void key(int field, Key key) {
            bytes += key.size() + prefixBytes(field, key.size());
        }

        @Override
        void value(int field, Value value) {
            bytes += value.size() == 0 ? 0 : value.size() + prefixBytes(field, value.size());
        }

        @Override
        void message(int field, Message message) {
            bytes += CodedOutputStream.computeMessageSize(field, message);
        }

        @Override
        <T> void message(int field, Layout<T> layout, T value) {
            long before = bytes;
            layout.describe(value, this);
            bytes += prefixBytes(field, bytes - before);
        }

        /** The size of a field's tag and length. */
        private static int prefixBytes(int field, long length) {
            return CodedOutputStream.computeInt64Size(field, length);
        }
    }

    private static final class Writer extends Fields {
        final CodedOutputStream out;

        Writer(CodedOutputStream out) {
            this.out = out;
        }

        @Override
        void number(int field, long number) {
            try {
                if (number != 0) {
                    out.writeInt64(field, number);
                }
            } catch (IOException e) {
                throw miscounted(e);
            }
        }

        @Override
        void key(int field, Key key) {
            try {
                out.writeByteArray(field, key.array());
            } catch (IOException e) {
                throw miscounted(e);
            }
        }

        @Override
        void value(int field, Value value) {
            try {
                if (value.size() != 0) {
                    out.writeByteBuffer(field, value.buffer());
                }
            } catch (IOException e) {
                throw miscounted(e);
            }
        }

        @Override
        void message(int field, Message message) {
            try {
                out.writeMessage(field, message);
            } catch (IOException e) {
                throw miscounted(e);
            }
        }

        @Override
        <T> void message(int field, Layout<T> layout, T value) {
            try {
                out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
                out.writeUInt64NoTag(size(layout, value));
            } catch (IOException e) {
                throw miscounted(e);
            }
            layout.describe(value, this);
        }

        private static IllegalStateException miscounted(IOException overflow) {
            return new IllegalStateException("a message has more bytes than were counted", overflow);
        }
    }
}
