package io.whatnot.sales;

import io.whatnot.client.ClusterSemaphore;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.guard.JdbcGuard;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import io.whatnot.spring.Current;
import io.whatnot.spring.LeaseLockRegistry;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.Lock;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;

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

    /** The entities whose rows this program has changed by a query. */
    private final Set<Product> outdated = ConcurrentHashMap.newKeySet();

    /** Detached entities that it has read before their locks. */
    private final Map<Integer, Product> peeked = new ConcurrentHashMap<>();

    private final NamespaceManager whatnot;
    private final ApplicationEventPublisher events;
    private final EntityManagerFactory factory;
    private volatile boolean hasLost;

    Run(Program program, boolean isGuarded, ApplicationContext beans) {
        this.program = program;
        this.whatnot = beans.getBean(NamespaceManager.class);
        this.events = beans;
        this.factory = beans.getBean(EntityManagerFactory.class);
        this.isGuarded = isGuarded;
        this.shop = beans.getBean(Namespace.class);
        this.annotated = beans.getBean(Annotated.class);
        this.jdbc = beans.getBean(JdbcTemplate.class);
        this.entities = beans.getBean(EntityManager.class);
        this.transactions = beans.getBean(program.usesJpa ? "jpa" : "jdbc", PlatformTransactionManager.class);
    }

    /** The future completes when the work that it has handed on has ended too. */
    CompletableFuture<Void> start() {
        if (program.hasOpenSession) {
            try (EntityManager open = factory.createEntityManager()) {
                TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(open));
                attempt(program.root);
            } finally {
                TransactionSynchronizationManager.unbindResource(factory);
            }
        } else {
            attempt(program.root);
        }
        return CompletableFuture.allOf(handed.toArray(CompletableFuture[]::new));
    }

    /** Continues after a failure, which is still the outcome of the program. */
    private void attempt(Step step) {
        try {
            run(step, null);
        } catch (Exception e) {
            handed.add(CompletableFuture.failedFuture(e));
        }
    }

    /** The lease is null if the form of the lock shows none. */
    private void run(Step step, LeaseContext lease) throws Exception {
        switch (step) {
            case Step.Sale sale -> sell(sale, lease);
            case Step.Peek peek -> {
                if (program.usesJpa) {
                    Product detached = entities.find(Product.class, peek.product());
                    entities.detach(detached);
                    peeked.put(peek.product(), detached);
                    entities.find(Product.class, peek.product());
                } else {
                    stockOf(peek.product());
                }
            }
            case Step.Locked locked -> {
                // It has a row without its lease now, and could wait for the next holder, which waits for that row.
                if (!hasLost) {
                    lock(locked.form(), locked.product(), locked.body());
                }
            }
            case Step.Transaction transaction -> transact(transaction, lease);
            case Step.Sequence sequence -> {
                for (Step each : sequence.steps()) {
                    run(each, lease);
                }
            }
            case Step.Async async -> annotated.async(() -> run(async.body(), null)).get();
            case Step.Listener listener -> events.publishEvent(new Annotated.Committed(() -> attempt(listener.body())));
            case Step.Caught caught -> attempt(caught.body());
        }
    }

    private void sell(Step.Sale sale, LeaseContext lease) {
        if (isGuarded) {
            jdbc.execute((ConnectionCallback<Void>) connection -> {
                GUARD.enter(connection, sale.product(), lease.token());
                return null;
            });
        }
        mayLose(sale, Loss.Moment.BEFORE_THE_READ);
        if (program.usesJpa) {
            sellWithJpa(sale);
        } else {
            int stock = stockOf(sale.product());
            mayLose(sale, Loss.Moment.BEFORE_THE_WRITE);
            jdbc.update("update product set stock = ? where id = ?", stock - 1, sale.product());
        }
        jdbc.update("insert into sale values (?, ?)", sale.id(), sale.product());
        mayLose(sale, Loss.Moment.AFTER_THE_WRITE);
    }

    private int stockOf(int product) {
        return jdbc.queryForObject("select stock from product where id = ?", Integer.class, product);
    }

    private void sellWithJpa(Step.Sale sale) {
        Product early = peeked.remove(sale.product());
        Product product = sale.write() == Step.Write.MERGE && early != null && !sale.refreshes()
                ? early
                : entities.find(Product.class, sale.product());
        if (outdated.remove(product) || sale.refreshes()) {
            entities.refresh(product);
        }
        mayLose(sale, Loss.Moment.BEFORE_THE_WRITE);
        switch (sale.write()) {
            case FIELD -> product.stock--;
            case EMBEDDED -> product.shelf.shown--;
            case MERGE -> {
                entities.flush();
                entities.detach(product);
                product.stock--;
                entities.merge(product);
            }
            case QUERY -> {
                entities.createQuery("update Product set stock = :left where id = :id")
                        .setParameter("left", product.stock - 1)
                        .setParameter("id", product.id)
                        .executeUpdate();
                outdated.add(product);
            }
        }
        if (new Loss(sale.id(), Loss.Moment.IN_THE_FLUSH).equals(program.loss)) {
            entities.unwrap(Session.class).addEventListeners(new SessionEventListener() {
                @Override
                public void flushStart() {
                    mayLose(sale, Loss.Moment.IN_THE_FLUSH);
                }

                @Override
                public void transactionCompletion(boolean hasCommitted) {
                    hasLost |= !hasCommitted; // an open session must not revoke the next holder's lease later
                }
            });
        }
    }

    /** Revokes the sale's lease if this is the moment, and gives the next holder time to sell. */
    private void mayLose(Step.Sale sale, Loss.Moment moment) {
        if (hasLost || !new Loss(sale.id(), moment).equals(program.loss)) {
            return;
        }
        hasLost = true;
        CompletableFuture.runAsync(() -> revoke(sale.product()), Thread::startVirtualThread).join();
        Thread.interrupted(); // as a driver may swallow it
    }

    private void revoke(int product) {
        try {
            for (Blocker held : shop.locks("/locks/" + product, Scope.ELEMENT).held()) {
                whatnot.admin().revoke(held.id());
            }
            shop.put("/revoked", Value.of("")); // its answer comes after the client has learned of the loss
            Thread.sleep(30);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Step.Sale saleIn(Step body) {
        return body instanceof Step.Transaction transaction ? saleIn(transaction.body().getFirst()) : (Step.Sale) body;
    }

    /** Runs the body of a lock. */
    private void runLocked(Step body, LeaseContext lease) throws Exception {
        mayLose(saleIn(body), Loss.Moment.AFTER_THE_GRANT);
        run(body, lease);
        mayLose(saleIn(body), Loss.Moment.BEFORE_THE_RELEASE);
    }

    private void transact(Step.Transaction step, LeaseContext lease) throws Exception {
        DefaultTransactionDefinition definition =
                new DefaultTransactionDefinition(step.propagation().value());
        definition.setIsolationLevel(step.isolation().value());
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
        Annotated.Work inMethod = () -> runLocked(body, Current.lease());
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
                handed.add(annotated.async(() -> {
                    try (lease) {
                        lease.call(() -> within(lease, body));
                    }
                }));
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
                    runLocked(body, null);
                } finally {
                    permits.release();
                }
            }
        }
    }

    private Step within(LeaseContext lease, Step body) throws Exception {
        runLocked(body, lease);
        return body;
    }

    private void closing(LeaseContext lease, Step body) throws Exception {
        try (lease) {
            runLocked(body, lease);
        }
    }

    private void locking(Lock lock, Step body) throws Exception {
        lock.lock();
        try {
            runLocked(body, null);
        } finally {
            lock.unlock();
        }
    }
}
