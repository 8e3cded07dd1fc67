package io.whatnot.sales;

import io.whatnot.client.ClusterSemaphore;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.Namespace;
import io.whatnot.client.guard.JdbcGuard;
import io.whatnot.spring.Current;
import io.whatnot.spring.LeaseLockRegistry;
import jakarta.persistence.EntityManager;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.Lock;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;

/** Carries out one {@link Program}. */
final class Run {
    private static final JdbcGuard GUARD = new JdbcGuard("product", "id", "token");

    private final Program program;
    private final boolean isGuarded;
    private final Namespace shop;
    private final Annotated annotated;
    private final JdbcTemplate jdbc;
    private final EntityManager entities;
    private final PlatformTransactionManager transactions;
    private final Queue<CompletableFuture<Void>> handed = new ConcurrentLinkedQueue<>();

    Run(Program program, boolean isGuarded, BeanFactory beans) {
        this.program = program;
        this.isGuarded = isGuarded;
        this.shop = beans.getBean(Namespace.class);
        this.annotated = beans.getBean(Annotated.class);
        this.jdbc = beans.getBean(JdbcTemplate.class);
        this.entities = beans.getBean(EntityManager.class);
        this.transactions = beans.getBean(program.usesJpa ? "jpa" : "jdbc", PlatformTransactionManager.class);
    }

    /** The future completes when the work that it has handed on has ended too. */
    CompletableFuture<Void> start() {
        try {
            run(program.root, null);
        } catch (Exception e) {
            handed.add(CompletableFuture.failedFuture(e));
        }
        return CompletableFuture.allOf(handed.toArray(CompletableFuture[]::new));
    }

    /** The lease is null if the form of the lock shows none. */
    private void run(Step step, LeaseContext lease) throws Exception {
        if (step instanceof Step.Sale sale) {
            sell(sale, lease);
        } else if (step instanceof Step.Locked locked) {
            lock(locked.form(), locked.product(), locked.body());
        } else if (step instanceof Step.Transaction transaction) {
            transact(transaction, lease);
        } else if (step instanceof Step.Async async) {
            annotated.async(() -> run(async.body(), null)).get();
        }
    }

    private void sell(Step.Sale sale, LeaseContext lease) {
        if (isGuarded) {
            jdbc.execute((ConnectionCallback<Void>) connection -> {
                GUARD.enter(connection, sale.product(), lease.token());
                return null;
            });
        }
        if (program.usesJpa) {
            entities.find(Product.class, sale.product()).stock--;
        } else {
            int stock = jdbc.queryForObject("select stock from product where id = ?", Integer.class, sale.product());
            jdbc.update("update product set stock = ? where id = ?", stock - 1, sale.product());
        }
        jdbc.update("insert into sale values (?, ?)", sale.id(), sale.product());
    }

    private void transact(Step.Transaction step, LeaseContext lease) throws Exception {
        DefaultTransactionDefinition definition =
                new DefaultTransactionDefinition(step.propagation().value());
        if (step.readsCommitted()) {
            definition.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
        }
        if (program.isCareless) {
            definition.setTimeout(2);
        }
        TransactionStatus transaction = transactions.getTransaction(definition);
        try {
            for (Step inner : step.body()) {
                run(inner, lease);
            }
            if (step.rollsBack()) {
                transaction.setRollbackOnly();
            }
        } catch (Exception e) {
            transactions.rollback(transaction);
            throw e;
        }
        transactions.commit(transaction);
    }

    private void lock(Form form, int product, Step body) throws Exception {
        String path = "/locks/" + product;
        LeaseRequest request = shop.lease(path);
        Annotated.Work inMethod = () -> run(body, Current.lease());
        switch (form) {
            case CALL -> request.call(lease -> within(lease, body));
            case CACHED_CALL -> request.cached().call(lease -> within(lease, body));
            case ACQUIRE -> closing(request.acquire(), body);
            case TRY_THEN_ACQUIRE -> {
                Optional<LeaseContext> free = request.tryAcquire();
                closing(free.isPresent() ? free.get() : request.acquire(), body);
            }
            case HANDED -> {
                LeaseContext lease = request.acquire();
                handed.add(annotated.async(() -> closing(lease, body)));
            }
            case LOCK -> locking(shop.lock(path), body);
            case CACHED_LOCK -> locking(shop.cachedLock(path), body);
            case REGISTRY -> locking(new LeaseLockRegistry(shop).obtain(String.valueOf(product)), body);
            case ANNOTATION -> annotated.locked(product, inMethod);
            case BOTH_ANNOTATIONS -> {
                if (program.usesJpa) {
                    annotated.lockedWithJpa(product, inMethod);
                } else {
                    annotated.lockedWithJdbc(product, inMethod);
                }
            }
            case CLAIM -> {
                shop.semaphore(path, 1).availablePermits(); // creates the pool
                shop.pool(path).claim(1).call(claim -> within(claim, body));
            }
            case SEMAPHORE -> {
                ClusterSemaphore permits = shop.semaphore(path, 1);
                permits.acquire();
                try {
                    run(body, null);
                } finally {
                    permits.release();
                }
            }
        }
    }

    private Step within(LeaseContext lease, Step body) throws Exception {
        run(body, lease);
        return body;
    }

    private void closing(LeaseContext lease, Step body) throws Exception {
        try (lease) {
            run(body, lease);
        }
    }

    private void locking(Lock lock, Step body) throws Exception {
        lock.lock();
        try {
            run(body, null);
        } finally {
            lock.unlock();
        }
    }
}
