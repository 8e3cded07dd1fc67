package io.whatnot.node.faults.clients;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.ClientManager;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.Random;

/**
 * W20: one session closes a lease, and another at once tries it or writes to its path (I31). Each lease has a new path, so the
 * cluster may refuse only after it has waited a second for the holder.
 */
public final class CloseAndTellLoad implements Load {
    /** A second, less the drift that clocks may have. */
    private static final Duration SILENCE = Duration.ofMillis(980);

    private final Client client;
    private final NamespaceManager holder;
    private final Namespace asker;

    public CloseAndTellLoad(Client client, NamespaceManager holder, Namespace asker) {
        this.client = client;
        this.holder = holder;
        this.asker = asker;
    }

    @Override
    public void step(Random random) throws InterruptedException {
        String path = "/w20-" + client.name() + "-" + client.history().newId();
        long id = client.history().begin("closed " + path);
        try {
            LeaseContext lease = Client.namespace(holder)
                    .lease(path)
                    .waitTimeout(Duration.ofSeconds(2))
                    .acquire();
            if (closesInTime(lease)) {
                ask(path, lease, random.nextBoolean());
            }
            client.history().answer(id, "ok");
        } catch (WhatnotException e) {
            client.failed(id, e);
        }
    }

    /** False if close() may have returned only because the lease or its session had run out. */
    private boolean closesInTime(LeaseContext lease) {
        long endNanos = System.nanoTime() + lease.remaining().toNanos();
        lease.close();
        return endNanos - System.nanoTime() > 0
                && ((ClientManager) holder).sessionId() == lease.id().session();
    }

    private void ask(String path, LeaseContext closed, boolean writes) throws InterruptedException {
        long began = System.nanoTime();
        try {
            if (writes) {
                asker.put(path, Value.of("told"), Put.with().ttl(Duration.ofSeconds(1)));
            } else {
                asker.lease(path).waitTimeout(Duration.ZERO).acquire().close();
            }
        } catch (WhatnotException e) {
            if (System.nanoTime() - began < SILENCE.toNanos()
                    && e.detail() instanceof Detail.Blocked blocked
                    && blocked.blockers().stream()
                            .anyMatch(blocker -> blocker.id().equals(closed.id()))) {
                client.history().violation("I31 a closed lease causes no refusal: " + closed + " caused " + e);
            }
            throw e;
        }
    }
}
