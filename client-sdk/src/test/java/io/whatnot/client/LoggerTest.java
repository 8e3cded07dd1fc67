package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.model.Value;
import java.util.List;
import java.util.Optional;
import java.util.ResourceBundle;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A manager logs where its application wants it. */
final class LoggerTest {
    private record Logged(
            System.Logger.Level level,
            String message,
            @Nullable Throwable thrown) {}

    /** Keeps what it is told, but nothing below INFO. */
    private static class Log implements System.Logger {
        final List<Logged> all = new CopyOnWriteArrayList<>();

        @Override
        public String getName() {
            return "test";
        }

        @Override
        public boolean isLoggable(Level level) {
            return level.getSeverity() >= Level.INFO.getSeverity();
        }

        @Override
        public void log(Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable thrown) {
            all.add(new Logged(level, message, thrown));
        }

        @Override
        public void log(Level level, @Nullable ResourceBundle bundle, String format, Object... parameters) {
            throw new AssertionError("values in a message must not be taken for a format: " + format);
        }

        Optional<Logged> from(String source) {
            return all.stream()
                    .filter(each -> each.message.startsWith(source + ": "))
                    .findFirst();
        }
    }

    /** Puts a value that a listener fails at, and waits until the listener was called. */
    private static void useWithAFailingListener(NamespaceManager manager, RuntimeException failure) throws Exception {
        CountDownLatch called = new CountDownLatch(1);
        Namespace shop = manager.namespace("shop");
        shop.watch("/{0}")
                .start((at, events) -> {
                    called.countDown();
                    throw failure;
                })
                .started()
                .get(10, TimeUnit.SECONDS);
        shop.put("/{0}", Value.of("1"));
        assertThat(called.await(10, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aLoggerIsToldOfItsOwnManagerAlone() throws Exception {
        Log log = new Log();
        RuntimeException failure = new IllegalStateException("the test's listener fails");
        try (NamespaceManager manager =
                        NamespaceManager.builder().withLogger(log).local();
                NamespaceManager other = NamespaceManager.local()) {
            useWithAFailingListener(other, new IllegalStateException("the test's other listener fails"));
            assertThat(log.all).isEmpty();

            useWithAFailingListener(manager, failure);
            await().untilAsserted(() -> assertThat(log.from("ClientSubscription"))
                    .contains(new Logged(
                            System.Logger.Level.ERROR,
                            "ClientSubscription: the listener of the watch of /{0} in shop failed",
                            failure)));
            assertThat(log.from("SessionKeeper")).hasValueSatisfying(connected -> {
                assertThat(connected.level).isEqualTo(System.Logger.Level.INFO);
                assertThat(connected.message).contains("connected to", "session ");
                assertThat(connected.thrown).isNull();
            });
        }
    }

    @Test
    void itIsToldThatAClusterCannotBeReached() {
        Log log = new Log();
        try (NamespaceManager manager =
                NamespaceManager.builder().withLogger(log).connect("127.0.0.1:1")) {
            assertThat(manager.health().problem()).isPresent();
            await().untilAsserted(() -> assertThat(log.from("Connections"))
                    .hasValueSatisfying(warning -> assertThat(warning.message).contains("127.0.0.1:1")));
        }
    }

    @Test
    void theManagersOwnNamespacesLogThereToo() throws Exception {
        Log log = new Log();
        try (NamespaceManager manager =
                NamespaceManager.builder().withLogger(log).connect("127.0.0.1:1")) {
            manager.namespace("own", Accuracy.LOCAL).put("/x", Value.of("1"));
            await().untilAsserted(() -> assertThat(log.from("SessionKeeper")).isPresent());
        }
    }

    @Test
    void aLoggerThatFailsDoesNotHoldUpItsManager() throws Exception {
        Log failing = new Log() {
            @Override
            public boolean isLoggable(Level level) {
                if (level == Level.DEBUG) {
                    throw new IllegalStateException("the test's logger does not know its level");
                }
                return super.isLoggable(level);
            }

            @Override
            public void log(Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable thrown) {
                super.log(level, bundle, message, thrown);
                throw new IllegalStateException("the test's logger fails");
            }
        };
        try (NamespaceManager manager =
                NamespaceManager.builder().withLogger(failing).local()) {
            manager.namespace("shop").put("/x", Value.of("1"));
            assertThat(manager.namespace("shop").exists("/x")).isTrue();
        }
        assertThat(failing.from("SessionKeeper")).isPresent();
    }

    @Test
    void aWatchThatEndsByAnErrorLogsAWarning() throws Exception {
        Log log = new Log();
        try (NamespaceManager manager =
                NamespaceManager.builder().withLogger(log).local()) {
            Namespace shop = manager.namespace("shop");
            shop.put("/a", Value.of("1"));
            shop.watch("/a").start((at, events) -> {}).started().get(30, TimeUnit.SECONDS);

            manager.dropNamespace("shop");

            await().atMost(30, TimeUnit.SECONDS)
                    .until(() -> log.from("ClientSubscription").isPresent());
            Logged warning = log.from("ClientSubscription").orElseThrow();
            assertThat(warning.level).isEqualTo(System.Logger.Level.WARNING);
            assertThat(warning.message).contains("the watch of /a in shop has ended: ");
        }
    }
}
