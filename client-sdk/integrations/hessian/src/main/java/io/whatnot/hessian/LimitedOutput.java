package io.whatnot.hessian;

import com.caucho.hessian.io.HessianOutput;
import com.caucho.hessian.io.HessianProtocolException;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** Writes only what {@link LimitedInput} reads. */
final class LimitedOutput extends HessianOutput {
    private int depth;

    LimitedOutput(OutputStream bytes, RegisteredTypes types) {
        super(bytes);
        setSerializerFactory(types);
    }

    @Override
    public void writeObject(@Nullable Object object) throws IOException {
        if (++depth > HessianCodec.DEPTH_MAX) {
            throw new HessianProtocolException("an object is nested more than " + HessianCodec.DEPTH_MAX
                    + " levels deep, or contains itself; write what it refers to as a name, such as a path");
        }
        super.writeObject(object);
        depth--;
    }

    /** Writes no references: an object that is there twice is written twice. */
    @Override
    public boolean addRef(Object object) {
        return false;
    }
}
