package io.whatnot.hibernate.internal.session;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Wraps an interface of Hibernate whose methods differ between the versions. */
final class Interception {
    /** Sees a call. It may change the arguments before it lets the call go on. */
    interface Handler {
        @Nullable
        Object handle(Object proxy, Method method, @Nullable Object[] arguments) throws Throwable;
    }

    private Interception() {}

    static <T> T of(Class<T> type, Handler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler::handle));
    }

    static @Nullable Object proceed(Object target, Method method, @Nullable Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }
}
