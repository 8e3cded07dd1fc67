package io.whatnot.samples.controlplane;

import io.whatnot.client.ClusterSemaphore;
import io.whatnot.client.KeptElement;
import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.client.SubtreeCache.Contents;
import io.whatnot.core.model.Value;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/**
 * Runs this instance's share of the apps. All agents compute the same shares from the list of live instances, so they need no leader. While
 * that list changes, an app may briefly run twice.
 */
final class Agent implements Runnable {
    private static final int STARTS_AT_ONCE = 2;

    private record Running(String image, KeptElement status) {}

    private final Namespace plane;
    private final Tree tree;
    private final String name;
    private final Map<String, Running> running = new HashMap<>();

    Agent(Namespace plane, Tree tree, String name) {
        this.plane = plane;
        this.tree = tree;
        this.name = name;
    }

    @Override
    public void run() {
        try (var _ = plane.keep("/instances/" + name, Value.of(name), Put.with().temporaryParents())) {
            tree.follow(this::reconcile);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void reconcile(Contents<String> now) throws InterruptedException {
        Collection<String> instances = now.below("/instances").values();
        Map<String, String> wanted = Tree.apps(now);
        wanted.keySet()
                .removeIf(app -> !now.values().containsKey(app + "/zone") || !name.equals(ownerOf(app, instances)));
        for (String app : List.copyOf(running.keySet())) {
            Running old = Objects.requireNonNull(running.get(app));
            if (!old.image.equals(wanted.get(app)) || old.status.ended().isDone()) {
                Tree.attempt(app, () -> stop(app, old));
            }
        }
        for (Map.Entry<String, String> app : wanted.entrySet()) {
            if (!running.containsKey(app.getKey())) {
                Tree.attempt(app.getKey(), () -> start(app.getKey(), app.getValue()));
            }
        }
    }

    /** Rendezvous hashing: when an instance comes or goes, only its own apps move. */
    private static String ownerOf(String app, Collection<String> instances) {
        return instances.stream()
                .max(Comparator.comparing(
                        instance -> UUID.nameUUIDFromBytes((instance + app).getBytes(StandardCharsets.UTF_8))))
                .orElse("");
    }

    /** The semaphore of a tenant exists only while it is used. The status ends with this process, and with the app. */
    private void start(String app, String image) throws InterruptedException {
        ClusterSemaphore starts = plane.semaphore(app.substring(0, app.indexOf("/apps/")) + "/starts", STARTS_AT_ONCE);
        starts.acquire();
        try {
            KeptElement status = plane.keep(
                    app + "/running-on-" + name, Value.of(image), Put.with().ifParentExists());
            running.put(app, new Running(image, status));
            IO.println("runs " + app + " with " + image + ", start "
                    + plane.counter("/stats/starts").incrementAndGet());
        } finally {
            starts.release();
        }
    }

    /** Waits until the status is gone, so that its deletion can't hit the next one. */
    private void stop(String app, Running old) {
        if (old.status.closeAsync().handle((_, failure) -> failure == null).join()) {
            running.remove(app);
            IO.println("stops " + app);
        }
    }
}
