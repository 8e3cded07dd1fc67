package io.whatnot.spring.tables;

import io.whatnot.cache.internal.Evictions;
import io.whatnot.cache.internal.SecondLevelCache;
import io.whatnot.cache.internal.sql.SqlScan;
import io.whatnot.cache.internal.sql.TableName;
import io.whatnot.spring.cache.Adapter;
import io.whatnot.spring.cache.NamedCache;
import io.whatnot.spring.cache.ReadGuard;
import io.whatnot.spring.cache.Tenants;
import java.sql.Connection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * What the wrapped data sources and the caches of one application share. Migrations run before the caches and their cluster exist. So
 * until {@link #start}, it only collects what is written, and caches with tables store nothing. Nor do second-level caches.
 */
public final class TableCaches {
    @SuppressWarnings("ThreadLocalUsage") // the caches of two applications may have the same names
    private final ThreadLocal<@Nullable ThreadActivity> threads = new ThreadLocal<>();

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    private final List<SecondLevelCache> secondLevel = new CopyOnWriteArrayList<>();

    /** Its writes are the cluster's own, so they can't wait for it. */
    private final String tableOfPeers;

    final TableLookUp lookUp = new TableLookUp();
    final Tenants tenants;

    /** Null if no statement has run before the start. Guarded by this. */
    private @Nullable SqlScan earlyWrites;

    public TableCaches(Tenants tenants, String tableOfPeers) {
        this.tenants = tenants;
        this.tableOfPeers = TableName.parse(tableOfPeers).table();
    }

    /** Shows it the statements that it has not sent itself. Returns what ends that. */
    public Runnable showStatementsTo(SecondLevelCache cache) {
        secondLevel.add(cache);
        return () -> secondLevel.remove(cache);
    }

    /** Whether any statement may have written before the start. */
    public synchronized boolean hasEarlyWrites() {
        return earlyWrites != null && earlyWrites.writes();
    }

    public ReadGuard guardOf(String cache, boolean hasTables) {
        return new TableGuard(this, cache, hasTables);
    }

    /**
     * Looks the tables up, and evicts for the start. If that eviction fails, the client repeats it.
     *
     * @param databases the primary data source, and then those that are asked only for the tables that it lacks
     * @return false if the connections of the primary data source have no listener
     * @throws WrongTableException if a list has a name that is no table
     */
    public boolean start(Map<NamedCache, List<String>> lists, List<Supplier<DataSource>> databases) {
        if (!lookUp.start(lists, databases)) {
            return false;
        }
        Dependencies found = Objects.requireNonNull(dependencies());
        Set<NamedCache> written;
        synchronized (this) {
            if (earlyWrites == null) {
                return true;
            }
            written = found.writtenBy(earlyWrites);
        }
        // A tool that has run may have migrated in an earlier start that has failed. Only a known write is awaited.
        Evictions evictions = new Evictions();
        for (NamedCache cache : found.caches()) {
            evictions.add(cache.core(), null, failure -> Adapter.LOG.warn("{}", failure.getMessage()));
        }
        CompletableFuture<Runnable> sent = evictions.send("the start of the application may have changed tables");
        if (!written.isEmpty()) {
            Adapter.await(sent);
        }
        return true;
    }

    void warnOfHiddenCommits(Connection connection) {
        if (!hasWarned.getAndSet(true)) {
            Adapter.LOG.warn(
                    "A {} has changed a table that a cache lists, and stays open without auto-commit after its close(). If something commits it later, the cache can't see that, and can keep old values until they expire. Use Spring's transactions, or make the pool behind that connection a bean, or evict by hand.",
                    connection.getClass().getName());
        }
    }

    /** Null before the start. */
    @Nullable
    Dependencies dependencies() {
        return lookUp.dependencies();
    }

    /** See {@link ConnectionListener#sender}. */
    @Nullable
    SecondLevelCache sender() {
        for (SecondLevelCache cache : secondLevel) {
            if (cache.isPreparingOwnStatement()) {
                return cache;
            }
        }
        return null;
    }

    Set<Effect.Group> allGroups() {
        return secondLevel.stream()
                .map(cache -> new Effect.Group(cache, cache.everything()))
                .collect(Collectors.toSet());
    }

    private Set<Effect.Group> groupsOf(String sql, @Nullable SecondLevelCache sender, Connection connection) {
        Set<Effect.Group> groups = new HashSet<>();
        for (SecondLevelCache cache : secondLevel) {
            if (!cache.equals(sender)) {
                cache.groupsOf(sql, connection).forEach(group -> groups.add(new Effect.Group(cache, group)));
            }
        }
        return groups.isEmpty() || isOfPeers(sql) ? Set.of() : groups;
    }

    private boolean isOfPeers(String sql) {
        return sql.toLowerCase(Locale.ROOT).contains(tableOfPeers)
                && !SqlScan.of(sql, word -> true, true).changesOf(tableOfPeers).isEmpty();
    }

    Effect effectOf(String sql, @Nullable SecondLevelCache sender, Connection connection) {
        Dependencies known = dependencies();
        if (known != null) {
            Effect effect = known.effectOf(sql);
            return effect.mayWrite() && !secondLevel.isEmpty()
                    ? effect.with(groupsOf(sql, sender, connection))
                    : effect;
        }
        if (isOfPeers(sql)) {
            return Effect.NONE;
        }
        SqlScan scan = SqlScan.of(sql, word -> true, false);
        synchronized (this) {
            if (earlyWrites == null) {
                earlyWrites = SqlScan.of("", word -> true, false);
            }
            earlyWrites.add(scan);
        }
        return new Effect(scan, Set.of(), scan.writes(), Set.of());
    }

    /** Null if this thread has neither loaded a value nor had a transaction. */
    @Nullable
    ThreadActivity activityIfAny() {
        return threads.get();
    }

    ThreadActivity activity() {
        ThreadActivity activity = threads.get();
        if (activity == null) {
            activity = new ThreadActivity();
            threads.set(activity);
        }
        return activity;
    }
}
