package io.whatnot.core.wire;

import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Removes what Netty and the JDK would keep of an application's class loader after its client is closed.
 *
 * <p>Some things stay after the last close. One thread of Netty stays a second longer, which Tomcat does not report. With the
 * separate artifacts, JRaft's static threads stay while the application runs JRaft nodes of its own. The JDK holds the class
 * loader by a soft reference, so it may collect it only when memory is short.
 */
public final class Leftovers {
    /** Netty's methods, by reflection, because this package does not depend on Netty. */
    private record ThreadLocals(Method ofThisThread, Method removeAll) {}

    static {
        prepareNetty();
    }

    private static final @Nullable ThreadLocals NETTY = findNetty();

    private Leftovers() {}

    /**
     * Runs an action that may use Netty on a thread of the application. Netty keeps a map in each thread that uses it,
     * and only that thread can remove the map. So a map that the action creates is removed at once. A thread that has
     * one already, such as an event loop, keeps it.
     */
    public static <T extends @Nullable Object> T withoutThreadLocals(Supplier<T> action) {
        if (NETTY == null || call(NETTY.ofThisThread) != null) {
            return action.get();
        }
        try {
            return action.get();
        } finally {
            call(NETTY.removeAll);
        }
    }

    /** Like {@link #withoutThreadLocals}, for an action without a result. */
    public static void runWithoutThreadLocals(Runnable action) {
        withoutThreadLocals(() -> {
            action.run();
            return action;
        });
    }

    /** The finalizer of Netty's allocator needs these classes, and the loader of an undeployed application refuses them with a stack trace. */
    public static void loadClassesOfFinalizers() {
        ClassLoader loader = Leftovers.class.getClassLoader();
        if (ClassLoader.getSystemClassLoader().equals(loader)) {
            return;
        }
        for (String name : List.of(
                "io.netty.util.concurrent.ConcurrentSkipListIntObjMultimap", "io.netty.buffer.FreeChunkEvent")) {
            try {
                var _ = Class.forName(name, false, loader).getDeclaredClasses();
            } catch (ClassNotFoundException | LinkageError absent) {
                // Then the allocator does not use it either.
            }
        }
    }

    /**
     * Must run before the first use of Netty. Its allocators give the JDK's Flight Recorder a listener that nobody can remove, unless a
     * property forbids that while Netty initializes itself.
     */
    public static void prepareNetty() {
        String property = "io.netty.jfr.enabled";
        if (ClassLoader.getSystemClassLoader().equals(Leftovers.class.getClassLoader())
                || System.getProperty(property) != null) {
            return;
        }
        System.setProperty(property, "false");
        try {
            Class.forName("io.netty.util.internal.PlatformDependent");
        } catch (ClassNotFoundException absent) {
            // Then nothing uses Netty.
        } finally {
            System.clearProperty(property);
        }
    }

    private static @Nullable ThreadLocals findNetty() {
        try {
            return new ThreadLocals(
                    Class.forName("io.netty.util.internal.InternalThreadLocalMap")
                            .getMethod("getIfSet"),
                    Class.forName("io.netty.util.concurrent.FastThreadLocal").getMethod("removeAll"));
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    private static @Nullable Object call(Method method) {
        try {
            return method.invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Netty's " + method.getName() + " failed", e);
        }
    }
}
