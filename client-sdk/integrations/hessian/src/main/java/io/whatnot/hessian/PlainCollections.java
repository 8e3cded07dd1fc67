package io.whatnot.hessian;

import com.caucho.hessian.io.AbstractHessianOutput;
import com.caucho.hessian.io.Serializer;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Writes collections and maps of the JDK without the names of their classes, which others need not have. */
final class PlainCollections implements Serializer {
    static final Serializer SERIALIZER = new PlainCollections();

    private PlainCollections() {}

    static boolean isOne(Class<?> type) {
        return type.getName().startsWith("java.util.")
                && (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type));
    }

    @Override
    public void writeObject(Object object, AbstractHessianOutput out) throws IOException {
        if (object instanceof Map<?, ?> map) {
            out.writeMapBegin(null);
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                out.writeObject(entry.getKey());
                out.writeObject(entry.getValue());
            }
            out.writeMapEnd();
        } else {
            Collection<?> collection = (Collection<?>) object;
            boolean hasEnd =
                    out.writeListBegin(collection.size(), object instanceof Set ? HashSet.class.getName() : null);
            for (Object entry : collection) {
                out.writeObject(entry);
            }
            if (hasEnd) {
                out.writeListEnd();
            }
        }
    }
}
