package io.whatnot.spring;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.ClientManager;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Shows the cluster as this instance sees it. It has no values, and neither the ids nor the tokens of leases.
 *
 * <p>It lists up to 20 namespaces, each with up to 1,000 holders and as many waiters; {@code moreNamespaces} and {@code more} say whether
 * there are others. If the cluster does not answer, it shows a {@code problem} instead of the locks, within about 6 s.
 */
@Endpoint(id = "whatnot")
final class WhatnotEndpoint {
    /** For the members, and again for the locks. People look here when the cluster does not answer. */
    private static final Duration WAIT = Duration.ofSeconds(3);

    private static final int NAMESPACES_MAX = 20;

    private final NamespaceManager whatnot;
    private final String ownNamespace;
    private final Supplier<List<Map<String, Object>>> caches;

    WhatnotEndpoint(NamespaceManager whatnot, String ownNamespace, Supplier<List<Map<String, Object>>> caches) {
        this.whatnot = whatnot;
        this.ownNamespace = ownNamespace;
        this.caches = caches;
    }

    @ReadOperation
    public Map<String, Object> read() throws InterruptedException {
        Map<String, Object> all = new LinkedHashMap<>();
        long session = whatnot instanceof ClientManager client ? client.sessionId() : 0;
        if (session != 0) {
            all.put("session", Long.toString(session)); // all instances of a service have one name
        }
        whatnot.copies().ifPresent(copies -> all.put("copies", copies));
        all.put(
                "members",
                whatnot.nodes(WAIT).stream().map(WhatnotEndpoint::describe).toList());
        all.putAll(locksInTime());
        all.put("caches", caches.get());
        return all;
    }

    private static Map<String, Object> describe(NodeStatus node) {
        Map<String, Object> member = new LinkedHashMap<>();
        member.put("endpoint", node.endpoint());
        putText(member, "role", node.role());
        putText(member, "version", node.version());
        putText(member, "problem", node.problem().orElse(node.waitsFor()));
        return member;
    }

    /** A read would wait for the client's whole time-out, so it gets a thread that can be interrupted. */
    private Map<String, Object> locksInTime() throws InterruptedException {
        FutureTask<Map<String, Object>> reading = new FutureTask<>(this::locks);
        Thread reader = new Thread(reading, "whatnot-endpoint");
        reader.setDaemon(true);
        reader.start();
        try {
            return reading.get(WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            return Map.of(
                    "problem",
                    "the locks can't be read: "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage());
        } catch (TimeoutException e) {
            return Map.of(
                    "problem",
                    "the locks could not be read within " + WAIT.toSeconds() + " s: "
                            + whatnot.health().problem().orElse("the cluster is slow"));
        } finally {
            reading.cancel(true);
        }
    }

    private Map<String, Object> locks() throws InterruptedException {
        List<String> names = whatnot.namespaces().stream()
                .map(Result.NamespaceView::name)
                .sorted(Comparator.comparing(name -> !name.equals(ownNamespace)))
                .toList();
        Map<String, Object> byNamespace = new LinkedHashMap<>();
        for (String name : names.subList(0, Math.min(names.size(), NAMESPACES_MAX))) {
            byNamespace.put(
                    name,
                    locksIn(whatnot instanceof ClientManager client ? client.named(name) : whatnot.namespace(name)));
        }
        return Map.of("locks", byNamespace, "moreNamespaces", names.size() > NAMESPACES_MAX);
    }

    private static Map<String, Object> locksIn(Namespace namespace) throws InterruptedException {
        Map<String, Object> lists = new LinkedHashMap<>();
        try {
            Result.Locks locks = namespace.locks("/", Scope.PREFIX);
            lists.put(
                    "held",
                    locks.held().stream().map(lease -> describe(lease, locks)).toList());
            lists.put(
                    "waiting",
                    locks.waiting().stream()
                            .map(waiting -> describe(waiting, locks))
                            .toList());
            lists.put("more", locks.more());
        } catch (WhatnotException e) {
            lists.put("problem", String.valueOf(e.getMessage()));
        }
        return lists;
    }

    private static Map<String, Object> describe(Result.Waiting waiting, Result.Locks of) {
        Map<String, Object> request = describe(waiting.request(), of);
        request.put("position", waiting.position());
        request.put(
                "behind",
                waiting.blockers().stream().map(each -> describe(each, of)).toList());
        return request;
    }

    private static Map<String, Object> describe(Blocker lease, Result.Locks of) {
        Map<String, Object> lock = new LinkedHashMap<>();
        Target target = lease.target();
        lock.put("path", target.path().toString());
        lock.put("scope", target.scope().name());
        lock.put("mode", target.mode().name());
        if (target.slots() > 0) {
            lock.put("slots", target.slots());
        }
        lock.put("client", lease.holder().name());
        lock.put("session", Long.toString(lease.holder().session())); // JavaScript would round the number
        putText(lock, "label", lease.label());
        lock.put("cached", lease.caching() != Caching.NONE);
        lock.put("ageMillis", Math.max(0, of.timeMillis() - lease.sinceMillis()));
        return lock;
    }

    private static void putText(Map<String, Object> object, String name, String text) {
        if (!text.isEmpty()) {
            object.put(name, text);
        }
    }

    /** Two endpoints with one id would stop the application. */
    static final class IdIsFree implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            ListableBeanFactory beans = Objects.requireNonNull(context.getBeanFactory());
            return Stream.of(beans.getBeanNamesForType(Object.class, true, false))
                    .map(name -> beans.findAnnotationOnBean(name, Endpoint.class, false))
                    .noneMatch(endpoint -> endpoint != null && endpoint.id().equals("whatnot"));
        }
    }
}
