package io.whatnot.core.testing;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Owns the clusters, processes and ports of each test class. Before the class, it draws a share of the {@link
 * TestBudget}. Afterwards it ends what the class has left behind, and fails the class for that.
 *
 * <p>JUnit finds this extension in every module that has this jar. Outside of JUnit, its static methods do nothing.
 */
public final class TestResources implements BeforeAllCallback, AfterAllCallback {
    /** JUnit's parameter for the time that a process or port may take to end after its class, such as PT1S. */
    static final String GRACE = "tests.grace";

    /** The classes that run, innermost first. Guarded by the lock of this class, as are their collections. */
    private static final Deque<Scope> scopes = new ArrayDeque<>();

    private static final class Scope {
        final Class<?> test;
        final @Nullable TestBudget share;
        final Set<ProcessHandle> earlierProcesses =
                ProcessHandle.current().descendants().collect(Collectors.toSet());
        /** With the places of their starts. */
        final Map<AutoCloseable, Throwable> clusters = new LinkedHashMap<>();

        final List<InetSocketAddress> ports = new ArrayList<>();

        Scope(Class<?> test, @Nullable TestBudget share) {
            this.test = test;
            this.share = share;
        }

        List<ProcessHandle> runningProcesses() {
            return ProcessHandle.current()
                    .descendants()
                    .filter(process -> !earlierProcesses.contains(process))
                    .toList();
        }

        List<InetSocketAddress> boundPorts() {
            return ports.stream().filter(TestResources::isBound).toList();
        }
    }

    /** A cluster starts a node. Its {@code close} must call {@link #closed}. */
    public static synchronized void started(AutoCloseable cluster) {
        if (!scopes.isEmpty() && scopes.stream().noneMatch(scope -> scope.clusters.containsKey(cluster))) {
            String name = cluster.getClass().getSimpleName();
            scopes.element().clusters.put(cluster, new Throwable("the " + name + " was started here"));
        }
    }

    public static synchronized void closed(AutoCloseable cluster) {
        scopes.forEach(scope -> scope.clusters.remove(cluster));
    }

    /** Fails unless the running class has the share for processes. */
    public static synchronized void requireShareForProcesses() {
        if (!scopes.isEmpty() && scopes.stream().noneMatch(scope -> startsProcesses(scope.test))) {
            throw new IllegalStateException(
                    scopes.getLast().test.getSimpleName()
                            + " starts a process, so it needs a larger share of the machine; add @StartsProcesses to the class");
        }
    }

    static synchronized void handedOut(InetSocketAddress port) {
        if (!scopes.isEmpty()) {
            scopes.element().ports.add(port);
        }
    }

    private static boolean startsProcesses(Class<?> test) {
        return test.isAnnotationPresent(StartsProcesses.class);
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
        Class<?> test = context.getRequiredTestClass();
        // At their full size, tests compute more than they wait.
        int permits = startsProcesses(test) || TestSize.isFull() ? TestBudget.WITH_PROCESSES : TestBudget.IN_ONE_JVM;
        enter(new Scope(test, isInsideAClass() ? null : TestBudget.draw(permits)));
    }

    private static synchronized boolean isInsideAClass() {
        return !scopes.isEmpty();
    }

    private static synchronized void enter(Scope scope) {
        scopes.push(scope);
    }

    /** Null if {@link #beforeAll} has failed, or has not run. */
    private static synchronized @Nullable Scope leave(Class<?> test) {
        return !scopes.isEmpty() && scopes.element().test == test ? scopes.pop() : null;
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        Scope scope = leave(context.getRequiredTestClass());
        if (scope == null) {
            return;
        }
        try {
            endLeftovers(
                    scope,
                    context.getConfigurationParameter(GRACE, Duration::parse).orElse(Patience.LIMIT));
        } finally {
            if (scope.share != null) {
                scope.share.close();
            }
        }
    }

    private static void endLeftovers(Scope scope, Duration grace) throws Exception {
        List<String> left = new ArrayList<>();
        for (AutoCloseable cluster : scope.clusters.keySet()) {
            left.add("a " + cluster.getClass().getSimpleName());
            cluster.close();
        }
        long deadline = System.nanoTime() + grace.toNanos();
        while (!(scope.runningProcesses().isEmpty() && scope.boundPorts().isEmpty())
                && System.nanoTime() - deadline < 0) {
            TimeUnit.MILLISECONDS.sleep(20);
        }
        scope.boundPorts().forEach(port -> left.add("a server at " + port.getHostString() + ":" + port.getPort()));
        for (ProcessHandle process : scope.runningProcesses()) {
            left.add("the process " + process.pid() + " of "
                    + process.info().command().orElse("an unknown program"));
            process.destroyForcibly();
        }
        if (!left.isEmpty()) {
            IllegalStateException failure = new IllegalStateException(scope.test.getSimpleName() + " has left behind "
                    + String.join(", ", left) + ". That disturbs later tests; close it, also after a failure");
            scope.clusters.values().forEach(failure::addSuppressed);
            throw failure;
        }
    }

    private static boolean isBound(InetSocketAddress port) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(port);
            return false;
        } catch (IOException inUse) {
            return true;
        }
    }
}
