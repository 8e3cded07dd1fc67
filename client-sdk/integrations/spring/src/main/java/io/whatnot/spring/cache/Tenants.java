package io.whatnot.spring.cache;

import io.whatnot.cache.internal.TenantKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Finds the tenant of a thread, for Spring's caches and Hibernate's. A hit takes no connection, so it asks those who would choose one. If a
 * tenant gets its data in another way, it can see only a sign of that, and the tenant is unknown from then on.
 */
public final class Tenants {
    /** Tools for migrations visit schemas without any tenant. */
    private static final List<String> MIGRATING = List.of("org.flywaydb.", "liquibase.");

    private static final Object NONE = new Object();
    private static final Object FAILED = new Object();

    /** A connection that is in use, with the tenant for which it was opened. */
    private static final class Use {
        final Object tenant;
        volatile boolean hasEnded;

        Use(Object tenant) {
            this.tenant = tenant;
        }
    }

    private static final class OfThread {
        final List<Use> connections = new ArrayList<>();

        /** A source may itself use a cache or the database. */
        boolean isAsking;
    }

    @SuppressWarnings("ThreadLocalUsage") // each application has its own tenants
    private final ThreadLocal<OfThread> threads = ThreadLocal.withInitial(OfThread::new);

    private final Set<Object> owners = Collections.newSetFromMap(new IdentityHashMap<>());
    private volatile List<Supplier<@Nullable Object>> sources = List.of();
    private volatile boolean isGiven;
    private volatile boolean hasResolver;
    private volatile boolean hasSign;

    /** The application names its tenants itself. */
    public synchronized void give(Supplier<@Nullable Object> source) {
        sources = List.of(source);
        isGiven = true;
    }

    /** A router may choose only between replicas, so it explains no sign. */
    public synchronized void addRouter(Object router, Supplier<@Nullable Object> key) {
        if (!isGiven && owners.add(router)) {
            sources = Stream.concat(sources.stream(), Stream.of(key)).toList();
        }
    }

    public synchronized void addResolver(Object resolver, Supplier<@Nullable Object> tenant) {
        addRouter(resolver, tenant);
        hasResolver = true;
    }

    /** The application does something that only tenants would explain. */
    public void suspect(String sign) {
        if (!hasSign && !isGiven && !hasResolver && !isMigrating()) {
            hasSign = true;
            LoggerFactory.getLogger(Tenants.class)
                    .warn(
                            "The caches store and serve nothing, because {}. That is a sign of tenants, which must not share entries. Declare a bean of the type io.whatnot.spring.CurrentTenant that returns the tenant of the thread, or null if you have no tenants.",
                            sign);
        }
    }

    private static boolean isMigrating() {
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.anyMatch(frame -> MIGRATING.stream().anyMatch(frame.getClassName()::startsWith)));
    }

    /** For a {@link TenantKey}. It is unknown if the thread still has a connection of another tenant, from which a load may read. */
    public @Nullable Object current() {
        if (hasSign && !isGiven && !hasResolver) {
            return TenantKey.UNKNOWN;
        } else if (sources.isEmpty()) {
            return null;
        }
        OfThread thread = threads.get();
        Object tenant = ask(thread);
        for (Use use : thread.connections) {
            if (!use.hasEnded && !use.tenant.equals(tenant)) {
                return TenantKey.UNKNOWN;
            }
        }
        return isGiven && tenant.equals(NONE) ? null : tenant;
    }

    /** The thread has got a connection. Returns what any thread must run when that is closed. */
    public Runnable connectionOpened() {
        if (sources.isEmpty()) {
            return () -> {};
        }
        OfThread thread = threads.get();
        Use use = new Use(ask(thread));
        thread.connections.removeIf(former -> former.hasEnded);
        thread.connections.add(use);
        return () -> use.hasEnded = true;
    }

    private Object ask(OfThread thread) {
        if (thread.isAsking) {
            return NONE;
        }
        thread.isAsking = true;
        try {
            List<Supplier<@Nullable Object>> all = sources;
            if (all.size() == 1) {
                return ask(all.get(0));
            }
            List<Object> answers = all.stream().map(Tenants::ask).toList();
            return answers.contains(TenantKey.UNKNOWN) ? TenantKey.UNKNOWN : answers;
        } finally {
            thread.isAsking = false;
        }
    }

    /** If it fails, so would a load that depends on it. So all such threads can share what they store. */
    private static Object ask(Supplier<@Nullable Object> source) {
        try {
            return Objects.requireNonNullElse(source.get(), NONE);
        } catch (RuntimeException noTenant) {
            return FAILED;
        }
    }
}
