package io.whatnot.node.faults.checkers;

import io.whatnot.client.LeaseRequest;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WatchListener;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.node.faults.clients.FaultyClients;
import io.whatnot.node.faults.clients.ListLoad;
import io.whatnot.node.faults.clients.PruneLoad;
import io.whatnot.node.faults.clients.RateLoad;
import io.whatnot.node.faults.clients.RegisterLoad;
import io.whatnot.node.faults.clients.SessionLoad;
import io.whatnot.node.faults.clients.UniqueLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** What must be in a cluster when the faults are over and the workloads have stopped. */
public final class FinalChecks {
    private static final Duration GONE = Duration.ofSeconds(30);

    /** Makes clients on whose way there are no faults. */
    public interface Connector {
        NamespaceManager connect(String name);
    }

    private final Connector cluster;
    private final Map<String, Connector> replicas;
    private final BiConsumer<String, String> violated;
    private final Consumer<String> out;

    /**
     * @param replicas by their names; the clients of each stay with it
     */
    public FinalChecks(
            Connector cluster,
            Map<String, Connector> replicas,
            BiConsumer<String, String> violated,
            Consumer<String> out) {
        this.cluster = cluster;
        this.replicas = replicas;
        this.violated = violated;
        this.out = out;
    }

    /** Ends the clients, checks what they have left, and returns it. */
    public Judgement.There run(FaultyClients clients) throws IOException, InterruptedException {
        try (NamespaceManager judge = cluster.connect("judge")) {
            Namespace namespace = judge.namespace("faults");
            Revision last =
                    namespace.put(RegisterLoad.ROOT + "/end", Value.of("end")).revision();
            clients.finish(last.value()).forEach(words -> violated.accept("the end", words));
            sessionsAreGone(namespace);
            idleElementsAreGone(namespace, clients.generation());
            stormsAreServed();
            replicasAreEqual();
            return new Judgement.There(registers(namespace), names(namespace), lists(namespace), clients.generation());
        }
    }

    private void sessionsAreGone(Namespace namespace) {
        List<ElementView> left = new ArrayList<>();
        try {
            Awaitility.await().atMost(GONE).until(() -> {
                left.clear();
                left.addAll(below(namespace, SessionLoad.ROOT));
                return left.isEmpty();
            });
        } catch (ConditionTimeoutException e) {
            violated.accept(
                    "W8 ephemeral elements go with their session",
                    left.size() + " are left " + GONE.toSeconds() + " s after the last client, among them "
                            + left.get(0));
        }
    }

    /** Where nobody had to do with them any more, and their values are not retained. */
    private void idleElementsAreGone(Namespace namespace, long generation) {
        List<ElementView> left = new ArrayList<>();
        try {
            Awaitility.await().atMost(GONE).until(() -> {
                left.clear();
                left.addAll(below(namespace, PruneLoad.ROOT).stream()
                        .filter(element -> PruneLoad.isPruned(element.path(), generation))
                        .toList());
                return left.isEmpty();
            });
        } catch (ConditionTimeoutException e) {
            violated.accept(
                    "W10 what is idle is pruned",
                    left.size() + " elements are left " + GONE.toSeconds() + " s after the last client, among them "
                            + left.get(0));
        }
    }

    /** Who asks for more leases than a burst, and comes back when he is told to, gets them all. */
    private void stormsAreServed() throws InterruptedException {
        try (NamespaceManager last = cluster.connect(RateLoad.IDENTITY)) {
            LeaseRequest request = last.namespace("faults").lease(RateLoad.ROOT).waitTimeout(RateLoad.PATIENCE);
            for (int i = 0; i < 2 * RateLoad.PATH_BURST; i++) {
                request.acquire().close();
            }
        } catch (WhatnotException e) {
            violated.accept("W11 buckets fill again", e.code() + ": " + e.explanation());
        }
    }

    private static List<ElementView> below(Namespace namespace, String path) throws InterruptedException {
        return namespace.exists(path) ? namespace.subtree(path) : List.of();
    }

    private static Map<String, RegisterChecker.Listed> registers(Namespace namespace) throws InterruptedException {
        Map<String, RegisterChecker.Listed> listed = new TreeMap<>();
        for (ElementView element : below(namespace, RegisterLoad.ROOT)) {
            listed.put(
                    element.path().toString(),
                    new RegisterChecker.Listed(
                            element.value().text(),
                            element.version(),
                            element.modRevision().value()));
        }
        return listed;
    }

    private static Set<String> names(Namespace namespace) throws InterruptedException {
        Set<String> listed = new HashSet<>();
        below(namespace, UniqueLoad.ROOT)
                .forEach(element -> listed.add(element.path().toString()));
        return listed;
    }

    private static Map<String, String> lists(Namespace namespace) throws InterruptedException {
        Map<String, String> listed = new TreeMap<>();
        below(namespace, ListLoad.ROOT)
                .forEach(element ->
                        listed.put(element.path().toString(), element.value().text()));
        return listed;
    }

    /** Each node is asked for its own state, by a watch's beginning. */
    private void replicasAreEqual() throws InterruptedException {
        List<List<ElementView>> states = new ArrayList<>();
        for (Map.Entry<String, Connector> replica : replicas.entrySet()) {
            CompletableFuture<List<ElementView>> state = new CompletableFuture<>();
            try (NamespaceManager manager = replica.getValue().connect("compare");
                    WatchSubscription watch = manager.namespace("faults")
                            .watch("/")
                            .recursive()
                            .initialState()
                            .startInBackground(first(state))) {
                watch.started().get(20, TimeUnit.SECONDS);
                states.add(state.get(20, TimeUnit.SECONDS));
            } catch (ExecutionException | TimeoutException e) {
                violated.accept("I13 replicas are equal", replica.getKey() + " does not tell its state: " + e);
                return;
            }
        }
        List<String> names = List.copyOf(replicas.keySet());
        for (int node = 1; node < states.size(); node++) {
            if (!states.get(node).equals(states.get(0))) {
                violated.accept(
                        "I13 replicas are equal",
                        names.get(node) + " has " + states.get(node).size() + " elements, "
                                + names.get(0) + " has "
                                + states.get(0).size() + ", and they differ");
            }
        }
        out.accept(
                "all " + states.size() + " nodes have the same " + states.get(0).size() + " elements");
    }

    private static WatchListener first(CompletableFuture<List<ElementView>> state) {
        return new WatchListener() {
            @Override
            public void initialState(Revision at, List<ElementView> elements) {
                state.complete(elements);
            }

            @Override
            public void events(Revision at, List<WatchEvent> events) {
                // nobody writes any more
            }
        };
    }
}
