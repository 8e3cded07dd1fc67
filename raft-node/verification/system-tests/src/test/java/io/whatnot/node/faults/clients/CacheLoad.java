package io.whatnot.node.faults.clients;

import io.whatnot.client.Namespace;
import io.whatnot.client.SubtreeCache;
import io.whatnot.client.SubtreeCache.Contents;
import io.whatnot.client.SubtreeDigest;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** W13: a cache of all registers, which is now and then closed and made anew. It notes its digest at some revisions. */
final class CacheLoad implements Load {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    /** All caches note the same revisions, so that they can be compared. */
    private static final long REVISIONS_BETWEEN = 8;

    private final Client client;
    private final Namespace namespace;
    private final long id;
    private @Nullable SubtreeCache<String> cache;

    CacheLoad(Client client, Namespace namespace) {
        this.client = client;
        this.namespace = namespace;
        this.id = client.history().begin("watch");
    }

    @Override
    public void step(Random random) throws InterruptedException {
        SubtreeCache<String> open = cache;
        if (open == null) {
            try {
                cache = open();
            } catch (WhatnotException e) {
                client.history().note('w', id, "no cache yet: " + e.code());
            }
        } else if (random.nextInt(10) == 0) {
            open.close();
            cache = null;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500 + random.nextInt(2_000)));
    }

    private SubtreeCache<String> open() throws InterruptedException {
        SubtreeCache<String> made = namespace.cache(RegisterLoad.ROOT, Value::text);
        made.addListener((at, changes) -> {
            Contents<String> contents = made.contents();
            if (contents.revision().value() % REVISIONS_BETWEEN == 0) {
                client.history().note('w', id, "digest " + contents.revision() + " " + contents.digest());
            }
        });
        return made;
    }

    /** Requires that it gets there, and has then what the cluster has. To be called when nobody writes. */
    void conclude(Revision last) throws InterruptedException {
        SubtreeCache<String> open = cache == null ? open() : cache;
        cache = open;
        try {
            open.await(last, PATIENCE);
        } catch (WhatnotException e) {
            client.history().violation("I9 a cache comes to show everything: " + e.getMessage());
            return;
        }
        SubtreeDigest there = SubtreeDigest.of(namespace.subtree(RegisterLoad.ROOT));
        SubtreeDigest cached = open.contents().digest();
        if (!there.equals(cached)) {
            client.history().violation("I10 a cache is what is there: its digest is " + cached + ", not " + there);
        }
    }

    @Override
    public void close() {
        if (cache != null) {
            cache.close();
        }
    }
}
