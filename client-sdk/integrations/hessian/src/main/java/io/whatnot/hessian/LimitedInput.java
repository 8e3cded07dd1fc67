package io.whatnot.hessian;

import com.caucho.hessian.io.HessianInput;
import com.caucho.hessian.io.HessianProtocolException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads what may have been written by an attacker. Reading costs memory and time in proportion to the bytes, because nothing is nested
 * deeply, no list claims to be longer than all bytes, and no object can be referred to again.
 */
final class LimitedInput extends HessianInput {
    private final int size;
    private final Bytes bytes;
    private int depth;

    LimitedInput(byte[] bytes, RegisteredTypes types) {
        this(new Bytes(bytes), types);
    }

    private LimitedInput(Bytes bytes, RegisteredTypes types) {
        super(bytes);
        setSerializerFactory(types);
        this.bytes = bytes;
        this.size = bytes.available();
    }

    /** Reads the object that all bytes stand for. */
    Object readWhole() throws IOException {
        Object read = readObject();
        if (bytes.available() > 0) {
            throw new HessianProtocolException("another " + bytes.available() + " bytes follow the object");
        }
        return read;
    }

    /** Bytes whose end is an error: Hessian would go on with what it has. */
    private static final class Bytes extends ByteArrayInputStream {
        Bytes(byte[] all) {
            super(all);
        }

        @Override
        public synchronized int read() {
            require(1);
            return super.read();
        }

        @Override
        public synchronized int read(byte[] into, int offset, int length) {
            require(length);
            return super.read(into, offset, length);
        }

        private void require(int length) {
            if (available() < length) {
                throw new IllegalArgumentException("the bytes end in the middle of an object");
            }
        }
    }

    @Override
    public Object readObject() throws IOException {
        enter();
        Object read = super.readObject();
        depth--;
        return read;
    }

    @Override
    @SuppressWarnings("rawtypes")
    public Object readObject(@Nullable Class type) throws IOException {
        if (type == null || type == Object.class) {
            return readObject();
        }
        enter();
        Object read = super.readObject(type);
        depth--;
        return read;
    }

    private void enter() throws HessianProtocolException {
        if (++depth > HessianCodec.DEPTH_MAX) {
            throw new HessianProtocolException(
                    "objects are nested more than " + HessianCodec.DEPTH_MAX + " levels deep");
        }
    }

    @Override
    public int readLength() throws IOException {
        int length = super.readLength();
        if (length > size) {
            throw new HessianProtocolException(
                    "a list claims to have " + length + " entries, but there are only " + size + " bytes");
        }
        return length;
    }

    /** Keeps nothing, so that a reference finds nothing: maps that contain themselves several times can take for ever to read. */
    @Override
    public int addRef(Object object) {
        return 0;
    }

    @Override
    public void setRef(int number, Object object) {}

    @Override
    public Object resolveRemote(String type, String url) throws IOException {
        throw new HessianProtocolException("references to remote objects are not read");
    }
}
