package io.whatnot.node.members.fixed.gossip;

import com.google.protobuf.ByteString;
import io.scalecube.cluster.transport.api.Message;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.Externalizable;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInput;
import java.io.ObjectOutput;
import java.io.OutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the gossip library's messages. Its classes are designed for Java serialization, which
 * instantiates any class that an attacker names. This codec identifies each message class by a number, and allows no
 * other classes.
 */
final class GossipCodec {
    private static final String LIBRARY = "io.scalecube.cluster.";
    private static final int DEPTH_MAX = 10;
    private static final int NULL = -1;
    private static final int STRING = -2;

    /** The index in this list is the number of the class on the wire. */
    private static final List<Class<?>> CLASSES = List.of(
            known("Member"),
            known("transport.api.Message"),
            known("fdetector.PingData"),
            known("fdetector.PingData$AckType"),
            known("gossip.Gossip"),
            known("gossip.GossipRequest"),
            known("membership.MembershipRecord"),
            known("membership.MemberStatus"),
            known("membership.SyncData"),
            known("metadata.GetMetadataRequest"),
            known("metadata.GetMetadataResponse"));

    /** In these classes, an int is the size of the data that follows. */
    private static final Set<Class<?>> WITH_SIZES = Set.of(
            known("transport.api.Message"),
            known("gossip.GossipRequest"),
            known("membership.SyncData"),
            known("metadata.GetMetadataResponse"));

    private GossipCodec() {}

    private static Class<?> known(String name) {
        try {
            return Class.forName(LIBRARY + name);
        } catch (ClassNotFoundException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    static ByteString encode(Message message) throws IOException {
        ByteString.Output bytes = ByteString.newOutput();
        try (Writer out = new Writer(bytes)) {
            out.writeObject(message);
        }
        return bytes.toByteString();
    }

    /** @throws IOException if the bytes are not a gossip message */
    static Message decode(ByteString bytes) throws IOException {
        try {
            if (new Reader(bytes.newInput()).readObject() instanceof Message message) {
                return message;
            }
        } catch (ClassNotFoundException | RuntimeException e) {
            throw new IOException("not a message of the gossip library: " + e, e);
        }
        throw new IOException("not a message of the gossip library");
    }

    private static final class Writer extends DataOutputStream implements ObjectOutput {
        Writer(OutputStream out) {
            super(out);
        }

        @Override
        public void writeObject(@Nullable Object object) throws IOException {
            int number = object == null ? NULL : object instanceof String ? STRING : CLASSES.indexOf(object.getClass());
            if (number == NULL && object != null) {
                throw new IOException("the gossip library sends no " + object.getClass());
            }
            writeByte(number);
            if (object instanceof String text) {
                writeUTF(text);
            } else if (object instanceof Enum<?> constant) {
                writeUTF(constant.name());
            } else if (object instanceof Externalizable known) {
                known.writeExternal(this);
            }
        }
    }

    private static final class Reader {
        private final DataInputStream data;
        private final ObjectInput asObjects = (ObjectInput) Proxy.newProxyInstance(
                GossipCodec.class.getClassLoader(), new Class<?>[] {ObjectInput.class}, this::read);
        private int depth;
        private @Nullable Class<?> current;

        Reader(InputStream in) {
            this.data = new DataInputStream(in);
        }

        private @Nullable Object read(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            try {
                return switch (method.getName()) {
                    case "readObject" -> readObject();
                    case "readInt" -> readInt();
                    default -> method.invoke(data, arguments);
                };
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }

        @Nullable
        Object readObject() throws IOException, ClassNotFoundException {
            int number = data.readByte();
            if (number == NULL) {
                return null;
            }
            if (number == STRING) {
                return data.readUTF();
            }
            if (number < 0 || number >= CLASSES.size() || depth == DEPTH_MAX) {
                throw new IOException("class " + number + " at depth " + depth);
            }
            Class<?> type = CLASSES.get(number);
            if (type.isEnum()) {
                String name = data.readUTF();
                return Stream.of(type.getEnumConstants())
                        .filter(constant -> constant.toString().equals(name))
                        .findFirst()
                        .orElseThrow(() -> new IOException("no " + type + " is called \"" + name + "\""));
            }
            Class<?> outer = current;
            current = type;
            depth++;
            Externalizable object = make(type);
            object.readExternal(asObjects);
            depth--;
            current = outer;
            return object;
        }

        /** Validates sizes, because the library allocates memory for a size before it reads the data. */
        private int readInt() throws IOException {
            int read = data.readInt();
            if (current != null && WITH_SIZES.contains(current) && (read < 0 || read > data.available())) {
                throw new IOException("a size of " + read + ", and " + data.available() + " bytes left");
            }
            return read;
        }

        private static Externalizable make(Class<?> type) throws IOException {
            try {
                Constructor<?> constructor = type.getDeclaredConstructor();
                constructor.setAccessible(true); // some of the classes are not public
                return (Externalizable) constructor.newInstance();
            } catch (ReflectiveOperationException e) {
                throw new IOException("the gossip library has no " + type + " that can be made", e);
            }
        }
    }
}
