package io.whatnot.node.faults.clients;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Scope;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * W12: locks that two or three want at a time, each for a moment, so that many are granted just after they were asked for. Who
 * waits for long asks the cluster meanwhile whether it holds the lock already.
 */
final class WaitLoad implements Load {
    private static final int PLACES = 4;
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final long LOOK_MILLIS = 2_000;

    private final Client client;
    private final Namespace namespace;
    private final String name;
    private long rounds;

    WaitLoad(Client client, Namespace namespace, String name) {
        this.client = client;
        this.namespace = namespace;
        this.name = name;
    }

    @Override
    public void step(Random random) throws InterruptedException {
        String path = "/w12/" + random.nextInt(PLACES);
        String label = name + "." + ++rounds;
        long id = client.history().begin("wait " + path);
        CompletableFuture<LeaseContext> asked =
                namespace.lease(path).label(label).waitTimeout(WAIT).acquireAsync();
        UnheardGrants grants = new UnheardGrants();
        while (true) {
            try {
                asked.get(LOOK_MILLIS, TimeUnit.MILLISECONDS).close();
                client.history().answer(id, "ok");
                return;
            } catch (TimeoutException stillWaits) {
                if (grants.isUnheard(System.nanoTime(), isHeldBy(path, label)) && !asked.isDone()) {
                    client.history()
                            .violation("I19 a client hears what became of its wait: " + label + " holds " + path
                                    + " and still waits for it");
                    asked.cancel(false);
                    client.history().answer(id, "unknown TIMEOUT");
                    return;
                }
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof WhatnotException failure)) {
                    throw new AssertionError("a request for a lock failed in an unknown way", e);
                }
                client.failed(id, failure);
                return;
            }
        }
    }

    private boolean isHeldBy(String path, String label) throws InterruptedException {
        try {
            return namespace.locks(path, Scope.ELEMENT).held().stream()
                    .anyMatch(holder -> holder.label().equals(label));
        } catch (WhatnotException e) {
            return false; // then nothing is known, and the next answer is the first again
        }
    }
}
