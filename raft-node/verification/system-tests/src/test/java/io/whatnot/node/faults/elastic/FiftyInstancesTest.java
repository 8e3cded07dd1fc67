package io.whatnot.node.faults.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Consistency;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.platform.Platform;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.GrpcWire;
import io.whatnot.node.faults.clients.Certificates;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A service grows from one instance to fifty and shrinks to one, while each instance increments a counter under a lock. */
@Tag("thorough")
@Timeout(1_200)
final class FiftyInstancesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final String COUNTER = "/counter";

    private record Increment(long value, long token) {}

    private final PlayedPlatform platform = new PlayedPlatform(1);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Instance> instances = new CopyOnWriteArrayList<>();
    private final List<Increment> increments = new CopyOnWriteArrayList<>();
    private final AtomicInteger unanswered = new AtomicInteger();

    @Test
    void theCounterIsNeitherLostNorDoubledAndOnlySevenInstancesHaveTheData() throws Exception {
        try (PlatformServer server = new PlatformServer(platform, "127.0.0.1");
                GrpcWire wire = Certificates.wire()) {
            try {
                for (int count : new int[] {1, 2, 10, 20, 30, 40, 50}) {
                    while (instances.size() < count) {
                        instances.add(new Instance(server, FreePorts.pairs(1).get(0)));
                    }
                    awaitSettled(wire);
                }
                // The oldest go first, so the data must move to instances that had none.
                for (int count : new int[] {30, 6, 2, 1}) {
                    stop(instances.subList(0, instances.size() - count));
                    awaitSettled(wire);
                }
                Instance last = instances.get(0);
                last.stopCounting();
                checkIncrements(read(last.namespace));
            } finally {
                stop(instances);
                threads.shutdownNow();
            }
        }
    }

    private void checkIncrements(long counter) {
        List<Increment> inOrder = increments.stream()
                .sorted(Comparator.comparingLong(Increment::token))
                .toList();
        assertThat(inOrder).extracting(Increment::value).doesNotHaveDuplicates().isSorted();
        assertThat(inOrder).extracting(Increment::token).doesNotHaveDuplicates();
        assertThat(inOrder.stream().map(each -> Revision.epochOf(each.token)).distinct())
                .as("epochs")
                .hasSize(1);
        assertThat(counter).isBetween((long) inOrder.size(), (long) inOrder.size() + unanswered.get());
    }

    /** Waits until each instance has counted once more, and the right numbers of them vote and learn. */
    private void awaitSettled(GrpcWire wire) {
        instances.forEach(instance -> instance.hasCounted = false);
        int voters = Math.min(Census.VOTERS_MAX, instances.size());
        int learners = Math.min(Census.LEARNERS_MAX, instances.size() - voters);
        Awaitility.await()
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreException(CompletionException.class) // an instance that drops its data closes its connections
                .untilAsserted(() -> {
                    assertThat(instances).allMatch(instance -> instance.hasCounted);
                    List<V1.StatusReply> statuses = instances.stream()
                            .map(instance -> wire.status(instance.endpoint).join())
                            .toList();
                    List<String> roles =
                            statuses.stream().map(V1.StatusReply::getRole).toList();
                    assertThat(roles).containsOnlyOnce("leader");
                    assertThat(roles).filteredOn("follower"::equals).hasSize(voters - 1);
                    assertThat(roles).filteredOn("learner"::equals).hasSize(learners);
                    List<V1.Member> members =
                            statuses.get(roles.indexOf("leader")).getMembersList();
                    assertThat(members).hasSize(voters + learners);
                    assertThat(members)
                            .filteredOn(member -> member.getRole().equals("voter"))
                            .hasSize(voters);
                });
    }

    /** All at once. */
    private void stop(List<Instance> leavers) throws InterruptedException, ExecutionException {
        List<Callable<Boolean>> stops =
                leavers.stream().<Callable<Boolean>>map(leaver -> leaver::stop).toList();
        for (Future<Boolean> stopped : threads.invokeAll(stops)) {
            stopped.get();
        }
    }

    private static long read(Namespace namespace) throws InterruptedException {
        return namespace
                .get(COUNTER, Consistency.LINEARIZABLE)
                .map(counter -> Long.parseLong(counter.value().text()))
                .orElse(0L);
    }

    private final class Instance {
        final String endpoint;
        final NamespaceManager manager;
        final Namespace namespace;
        final Future<?> counting;
        volatile boolean hasCounted;
        volatile boolean stopped;

        Instance(PlatformServer server, String endpoint) {
            this.endpoint = endpoint;
            platform.started(endpoint);
            Peers peers =
                    new PlayedPeers(server.endpoint(), endpoint, new Platform.Identity(endpoint, endpoint, "", ""));
            manager = NamespaceManager.builder()
                    .cluster("fifty")
                    .withPeers(peers)
                    // Fifty instances share this machine's cores.
                    .withNodeSetting("raft.electionTimeoutMillis", "5000")
                    .sessionTtl(Duration.ofSeconds(16))
                    .build();
            namespace = manager.namespace("shop");
            counting = threads.submit(() -> {
                while (!stopped) {
                    increment();
                    TimeUnit.MILLISECONDS.sleep(100L * instances.size());
                }
                return true;
            });
        }

        private void increment() throws InterruptedException {
            try (LeaseContext lease =
                    namespace.lease(COUNTER).waitTimeout(PATIENCE).acquire()) {
                long value = read(namespace) + 1;
                unanswered.incrementAndGet();
                namespace.put(
                        COUNTER, Value.of(Long.toString(value)), Put.with().lease(lease.id()));
                unanswered.decrementAndGet();
                increments.add(new Increment(value, lease.token().value()));
                hasCounted = true;
            } catch (WhatnotException e) {
                // On a slow machine a request may time out, or a session end. The next attempt must succeed in time.
                TimeUnit.MILLISECONDS.sleep(100);
            }
        }

        void stopCounting() throws InterruptedException, ExecutionException {
            stopped = true;
            counting.get();
        }

        boolean stop() throws InterruptedException, ExecutionException {
            try (manager) {
                stopCounting();
            }
            platform.ended(endpoint, endpoint, Duration.ZERO);
            return instances.remove(this);
        }

        @Override
        public String toString() {
            return endpoint;
        }
    }
}
