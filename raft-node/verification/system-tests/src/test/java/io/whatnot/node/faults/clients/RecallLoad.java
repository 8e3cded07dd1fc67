package io.whatnot.node.faults.clients;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.LeaseStamp;
import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * W16: one session keeps idle leases, each on a path of its own. Another one waits for such a lease, tries it, or changes its
 * element (C2). A slow cluster is no violation: only what the keeper itself is told by the cluster counts.
 */
final class RecallLoad implements Load {
    private static final String C2 = "C2 an idle lease is given up after one recall: ";
    /** So many that some are still there after a snapshot or an election. */
    private static final int KEPT = 64;

    private static final Duration WAIT = Duration.ofSeconds(30);
    /** The keeper asks the cluster once a second. After so many answers in a row, it must have heard of the recall. */
    private static final int LOOKS_MAX = 10;

    private record Idle(String path, LeaseId id, LeaseStamp stamp) {}

    private final Client client;
    private final Namespace keeper;
    private final Namespace asker;
    private final List<Idle> kept = new ArrayList<>();
    private long paths;

    RecallLoad(Client client, Namespace keeper, Namespace asker) {
        this.client = client;
        this.keeper = keeper;
        this.asker = asker;
    }

    @Override
    public void step(Random random) throws InterruptedException {
        kept.removeIf(idle -> !idle.stamp.isValid());
        for (int i = 0; i < 2 && kept.size() < KEPT && !client.isStopped(); i++) {
            keepOneMore(random);
        }
        if (!kept.isEmpty() && !client.isStopped()) {
            recall(kept.remove(random.nextInt(kept.size())), random);
        }
    }

    private void keepOneMore(Random random) throws InterruptedException {
        String path = "/w16/" + client.name() + "/" + ++paths;
        LeaseRequest request = keeper.lease(path).cached().waitTimeout(Duration.ofSeconds(1));
        request = random.nextBoolean() ? request.shared() : request;
        long id = client.history().begin("keep " + path);
        try (LeaseContext use = (random.nextBoolean() ? request.prefix() : request).acquire()) {
            kept.add(new Idle(path, use.id(), use.stamp()));
            client.history().answer(id, "ok");
        } catch (WhatnotException e) {
            client.failed(id, e);
        }
    }

    private void recall(Idle idle, Random random) throws InterruptedException {
        if (!idle.stamp.isValid()) {
            return; // it was an ordinary lease, or is lost
        }
        long began = System.nanoTime();
        long id = client.history().begin("recall " + idle.path);
        int choice = random.nextInt(10);
        CompletableFuture<?> asked = choice == 0
                ? asker.putAsync(idle.path, Value.of("recalled"), Put.with())
                : asker.lease(idle.path)
                        .waitTimeout(choice < 3 ? Duration.ZERO : WAIT)
                        .acquireAsync()
                        .thenAccept(LeaseContext::releaseAsync);
        try {
            await(asked, idle);
            client.history().answer(id, "ok");
        } catch (ExecutionException e) {
            boolean isEarly = System.nanoTime() - began < Client.REQUEST_TIMEOUT.toNanos() / 2;
            if (isEarly && isBlockedBy(e, idle) && idle.stamp.isValid()) {
                client.history().violation(C2 + "it was the reason for " + e.getCause());
            }
            client.failed(id, e);
        }
    }

    private void await(CompletableFuture<?> asked, Idle idle) throws InterruptedException, ExecutionException {
        int looks = 0;
        while (true) {
            try {
                asked.get(1, TimeUnit.SECONDS);
                return;
            } catch (TimeoutException stillWaits) {
                looks = isAwaited(idle) && idle.stamp.isValid() ? looks + 1 : 0;
                if (looks == LOOKS_MAX) {
                    client.history()
                            .violation(C2 + "the cluster has told its keeper " + LOOKS_MAX
                                    + " times that a request waits for lease " + idle.id + " on " + idle.path);
                }
            }
        }
    }

    private boolean isAwaited(Idle idle) throws InterruptedException {
        try {
            return keeper.locks(idle.path, Scope.ELEMENT).waiting().stream()
                    .flatMap(waiting -> waiting.blockers().stream())
                    .anyMatch(blocker -> blocker.id().equals(idle.id));
        } catch (WhatnotException e) {
            return false;
        }
    }

    private static boolean isBlockedBy(ExecutionException failure, Idle idle) {
        return failure.getCause() instanceof WhatnotException refusal
                && refusal.detail() instanceof Detail.Blocked blocked
                && blocked.blockers().stream().anyMatch(blocker -> blocker.id().equals(idle.id));
    }
}
