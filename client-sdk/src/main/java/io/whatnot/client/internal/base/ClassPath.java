package io.whatnot.client.internal.base;

import org.jspecify.annotations.Nullable;

/** What Whatnot needs to know of the application's class path. */
public final class ClassPath {
    private ClassPath() {}

    /** No BOM prevents this mix, and it would fail with errors about classes that the user has never heard of. */
    public static void requireOneWhatnot() {
        ClassLoader loader = ClassPath.class.getClassLoader();
        if (loader.getResource("META-INF/whatnot-all/README") != null
                && loader.getResource("META-INF/maven/io.whatnot/whatnot-core/pom.properties") != null) {
            throw new IllegalStateException(
                    "the class path has whatnot-all, and also separate artifacts of Whatnot with the same classes: remove or exclude all dependencies of the group io.whatnot but whatnot-all");
        }
    }

    /**
     * The thread's context class loader if that knows Whatnot, and otherwise Whatnot's own. In an executable jar, the threads of the common
     * pool have one that knows only the launcher.
     */
    public static @Nullable ClassLoader contextLoader() {
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        try {
            if (Class.forName(ClassPath.class.getName(), false, context) == ClassPath.class) {
                return context;
            }
        } catch (ClassNotFoundException | LinkageError unknown) {
            // it gets the other
        }
        return ClassPath.class.getClassLoader();
    }
}
