package io.whatnot.ledger;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.LockModeType;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import org.hibernate.KeyType;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.jpa.HibernateHints;
import org.hibernate.stat.Statistics;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.stereotype.Service;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Random transactions at both levels of isolation. It prints a line for each, which {@link History} reads. */
@Service
class Workload {
    private enum Part {
        ENTITY,
        COMPOSITE_ID,
        VALUES,
        INVERSE,
        NATURAL_ID,
        QUERY
    }

    private final EntityManager entities;
    private final EntityManagerFactory factory;
    private final PlatformTransactionManager transactions;
    private final Ledger.Statements statements;
    private final Random random = new Random();

    /** A stamp that each account has had, as a natural id to look for. */
    private final AtomicLongArray known = new AtomicLongArray(Account.COUNT);

    Workload(
            EntityManager entities,
            EntityManagerFactory factory,
            PlatformTransactionManager transactions,
            Ledger.Statements statements) {
        this.entities = entities;
        this.factory = factory;
        this.transactions = transactions;
        this.statements = statements;
    }

    void createAccountsIfMissing() {
        transaction().executeWithoutResult(status -> {
            for (int id = 0; id < Account.COUNT && entities.find(Account.class, id) == null; id++) {
                Account account = new Account();
                Account.Balance balance = new Account.Balance();
                account.id = id;
                balance.id = balanceOf(id);
                account.stamp = random.nextLong();
                balance.stamp = account.stamp;
                account.stamps.add(account.stamp);
                entities.persist(account);
                entities.persist(balance);
                addReceipt(account);
            }
        });
    }

    private static Account.BalanceId balanceOf(int account) {
        return new Account.BalanceId(account, "EUR");
    }

    private TransactionTemplate transaction() {
        TransactionTemplate template = new TransactionTemplate(transactions);
        template.setIsolationLevel(
                random.nextBoolean()
                        ? TransactionDefinition.ISOLATION_READ_COMMITTED
                        : TransactionDefinition.ISOLATION_REPEATABLE_READ);
        return template;
    }

    void run() {
        Statistics counts = factory.unwrap(SessionFactory.class).getStatistics();
        while (true) {
            int account = random.nextInt(1 + random.nextInt(Account.COUNT));
            try {
                switch (random.nextInt(30)) {
                    case 0 -> write(account);
                    case 1, 2 ->
                        print("read " + account + " " + System.nanoTime() + " SPRING=" + statements.stampOf(account));
                    case 3, 4, 5 -> readInView(account);
                    case 6 ->
                        print("hits " + counts.getSecondLevelCacheHitCount() + " " + counts.getNaturalIdCacheHitCount()
                                + " " + counts.getQueryCacheHitCount());
                    default -> read(account, true);
                }
            } catch (RuntimeException e) {
                print("failed "
                        + NestedExceptionUtils.getMostSpecificCause(e)
                                .toString()
                                .lines()
                                .findFirst()
                                .orElseThrow());
            }
            LockSupport.parkNanos(15_000_000);
        }
    }

    private static void print(String line) {
        System.out.print("> " + line + " <\n");
    }

    private void write(int id) {
        long stamp = random.nextLong();
        boolean commits = random.nextInt(6) > 0;
        transaction().executeWithoutResult(status -> {
            Account account = entities.find(Account.class, id, LockModeType.PESSIMISTIC_WRITE);
            entities.find(Account.Receipt.class, account.stamp).account = null;
            account.changes++;
            account.stamp = stamp;
            account.stamps = new HashSet<>(Set.of(stamp));
            addReceipt(account);
            writeBalance(id, stamp);
            statements.changes(id);
            entities.flush();
            known.set(id, stamp);
            readParts(id); // must not reach the others before the commit
            if (!commits) {
                status.setRollbackOnly();
            }
        });
        if (commits) {
            print("committed " + id + " " + System.nanoTime() + " " + stamp);
        }
    }

    private void addReceipt(Account account) {
        Account.Receipt receipt = new Account.Receipt();
        receipt.stamp = account.stamp;
        receipt.changes = account.changes;
        receipt.account = account;
        entities.persist(receipt);
    }

    private void writeBalance(int id, long stamp) {
        String sql = "update balance set stamp = " + stamp + " where currency = 'EUR' and account = " + id;
        switch (random.nextInt(40)) {
            case 0 -> entities.createNativeQuery(sql).executeUpdate();
            case 1, 2 ->
                entities.createNativeQuery(sql)
                        .setHint(HibernateHints.HINT_NATIVE_SPACES, "balance")
                        .executeUpdate();
            case 3, 4 ->
                entities.createQuery("update Balance set stamp = ?1 where id = ?2")
                        .setParameter(1, stamp)
                        .setParameter(2, balanceOf(id))
                        .executeUpdate();
            default -> entities.find(Account.Balance.class, balanceOf(id)).stamp = stamp;
        }
    }

    /** One session outlasts a transaction, as with open-in-view. */
    private void readInView(int account) {
        try (EntityManager view = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
            read(account, false);
            read(account, true);
            read(account, false);
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    private void read(int account, boolean inTransaction) {
        print("read " + account + " " + System.nanoTime()
                + (inTransaction ? transaction().execute(status -> readParts(account)) : readParts(account)));
    }

    private String readParts(int account) {
        StringBuilder seen = new StringBuilder();
        for (int i = 0; i < 4; i++) {
            Part part = Part.values()[random.nextInt(Part.values().length)];
            entities.clear();
            stampsIn(part, account)
                    .forEach(stamp -> seen.append(' ').append(part).append('=').append(stamp));
            LockSupport.parkNanos(random.nextInt(10) == 0 ? 20_000_000 : 0);
        }
        return seen.toString();
    }

    private Collection<Long> stampsIn(Part part, int id) {
        return switch (part) {
            case ENTITY -> List.of(known.updateAndGet(id, before -> entities.find(Account.class, id).stamp));
            case COMPOSITE_ID -> List.of(entities.find(Account.Balance.class, balanceOf(id)).stamp);
            case VALUES -> entities.find(Account.class, id).stamps;
            case INVERSE ->
                entities.find(Account.class, id).receipts.stream()
                        .map(receipt -> (Long) factory.getPersistenceUnitUtil().getIdentifier(receipt))
                        .toList();
            case NATURAL_ID -> {
                long stamp = known.get(id);
                yield entities.unwrap(Session.class).find(Account.class, stamp, KeyType.NATURAL) == null
                        ? List.of()
                        : List.of(stamp);
            }
            case QUERY ->
                entities.createQuery("select stamp from Balance where id = ?1", Long.class)
                        .setParameter(1, balanceOf(id))
                        .setHint(HibernateHints.HINT_CACHEABLE, true)
                        .getResultList();
        };
    }
}
