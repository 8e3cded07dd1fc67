package io.whatnot.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(60)
final class SharedThreadsTest {
    /** Other tests use the shared threads too, so this is the last use only in a class loader of its own. */
    @Test
    void theLastUseWaitsForAThreadThatHangsButNotForEver() throws Exception {
        URL[] classes = Stream.of(SharedThreads.class, LoggerFactory.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        Semaphore end = new Semaphore(0);
        try (URLClassLoader application = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader())) {
            Class<?> shared = application.loadClass(SharedThreads.class.getName());
            Object use = shared.getMethod("use").invoke(null);
            Thread callback = new Thread(end::acquireUninterruptibly, "whatnot-callback");
            callback.setContextClassLoader(application);
            callback.start();
            long begun = System.nanoTime();

            shared.getMethod("releaseAndWait").invoke(use);

            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThanOrEqualTo(Duration.ofSeconds(2));
            assertThat(callback.isAlive()).isTrue();
        } finally {
            end.release();
        }
    }
}
