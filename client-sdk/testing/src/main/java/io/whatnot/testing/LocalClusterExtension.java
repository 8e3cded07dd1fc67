package io.whatnot.testing;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives each JUnit test that has a parameter of type {@link LocalCluster} a cluster of its own, and closes it after the test. A method with
 * {@code @BeforeEach} gets the same cluster as its test, and so does the constructor, from JUnit 5.12 on. If a method with {@code @BeforeAll} asks for a
 * cluster, all tests of the class share it.
 */
public final class LocalClusterExtension implements ParameterResolver, AfterEachCallback, AfterAllCallback {
    private static final Namespace NAMESPACE = Namespace.create(LocalClusterExtension.class);

    /** For {@code @ExtendWith}. */
    public LocalClusterExtension() {}

    /** Has JUnit tell a constructor's parameter for which test the object is made. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == LocalCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        ExtensionContext.Store store = context.getStore(NAMESPACE);
        LocalCluster present = store.get(LocalCluster.class, LocalCluster.class);
        if (present != null) {
            return present;
        }
        LocalCluster made = new LocalCluster();
        store.put(LocalCluster.class, made);
        return made;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        close(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        close(context);
    }

    private static void close(ExtensionContext context) {
        @Nullable LocalCluster own = context.getStore(NAMESPACE).remove(LocalCluster.class, LocalCluster.class);
        if (own != null) {
            own.close();
        }
    }
}
