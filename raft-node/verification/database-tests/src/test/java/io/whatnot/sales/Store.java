package io.whatnot.sales;

import io.whatnot.client.Namespace;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** A service that runs one {@link Program} after the other on a few threads, and prints how each has ended, until its input ends. */
@SpringBootApplication
@EnableAsync
public class Store {
    private static final boolean HAS_VIRTUAL_THREADS = Boolean.getBoolean("virtual.threads");
    private static final int THREADS = 3;
    private static final int RUNNING_MAX = 3 * THREADS;

    public static void main(String[] args) throws Exception {
        try (ConfigurableApplicationContext beans = SpringApplication.run(Store.class, args)) {
            boolean isGuarded = beans.getEnvironment().getRequiredProperty("guarded", Boolean.class);
            long first = beans.getEnvironment().getRequiredProperty("seed", Long.class);
            ThreadPoolTaskExecutor requests = beans.getBean(ThreadPoolTaskExecutor.class);
            Semaphore running = new Semaphore(RUNNING_MAX);
            beans.getBean(Namespace.class).lease("/start").acquire().close();
            CompletableFuture<?> inputEnd = CompletableFuture.runAsync(Store::readInput);
            for (long next = first; !inputEnd.isDone(); next++) {
                long seed = next;
                running.acquire();
                CompletableFuture<?> _ = CompletableFuture.completedFuture(new Program(seed, isGuarded))
                        .thenComposeAsync(program -> new Run(program, isGuarded, beans).start(), requests)
                        .whenComplete((done, failure) -> {
                            System.out.println("program " + seed + " " + outcome(failure));
                            running.release();
                        });
            }
            running.acquire(RUNNING_MAX);
        }
    }

    private static void readInput() {
        try {
            System.in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String outcome(Throwable failure) {
        if (failure == null) {
            return "ended";
        }
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
        return cause.getClass().getSimpleName() + " " + cause.getMessage();
    }

    @Bean
    JpaTransactionManager jpa(EntityManagerFactory entities) {
        return new JpaTransactionManager(entities);
    }

    @Bean
    JdbcTransactionManager jdbc(DataSource database) {
        return new JdbcTransactionManager(database);
    }

    @Bean
    ThreadPoolTaskExecutor requests() {
        ThreadPoolTaskExecutor pool = new ThreadPoolTaskExecutor();
        pool.setCorePoolSize(THREADS);
        pool.setVirtualThreads(HAS_VIRTUAL_THREADS);
        return pool;
    }

    @Bean
    SimpleAsyncTaskExecutor background() {
        SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor();
        threads.setVirtualThreads(HAS_VIRTUAL_THREADS);
        return threads;
    }
}
