package io.whatnot.client.internal.connection;

import io.whatnot.client.Admin;
import io.whatnot.client.NodeStatus;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Durations;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Revision;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.GrpcFailures;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Asks nodes for their status, all at once. */
public final class StatusReader {
    private static final String NO_MEMBER = "not a member now";

    private static final Comparator<V1.StatusReply> FURTHER = Comparator.comparing(
                    (V1.StatusReply status) -> status.getRole().equals("leader"))
            .thenComparingLong(V1.StatusReply::getTerm)
            .thenComparingLong(V1.StatusReply::getAppliedIndex);

    /** The upper limit of the wait for a status. */
    private static final long WAIT_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

    /** The first handshake of a new JVM can take longer than the wait for the other nodes. */
    private static final long FIRST_ANSWER_SECONDS_MAX = 10;

    private static final int KEY_ATTEMPTS = 3;
    private static final long KEY_MILLIS = 150;

    private final Wire wire;
    private final Scheduler scheduler;
    private final Duration wait;
    private final long untilNanos;

    /** Creates a reader with one deadline for all nodes, {@code wait} from now. */
    public StatusReader(Wire wire, Scheduler scheduler, Duration wait) {
        this.wire = wire;
        this.scheduler = scheduler;
        this.wait = wait;
        this.untilNanos =
                scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(Durations.millis(wait), WAIT_MILLIS_MAX));
    }

    /** Returns the status of the nodes at these endpoints, and of the other members that they report. */
    public List<NodeStatus> read(List<String> endpoints) throws InterruptedException {
        Map<String, CompletableFuture<V1.StatusReply>> asked = new LinkedHashMap<>();
        endpoints.forEach(endpoint -> asked.put(endpoint, ask(endpoint)));
        Map<String, String> names = new HashMap<>();
        for (CompletableFuture<V1.StatusReply> reply : List.copyOf(asked.values())) {
            for (V1.Member member :
                    reply(reply).map(V1.StatusReply::getMembersList).orElse(List.of())) {
                if (!member.getEndpoint().isEmpty() && !member.getRole().equals(NO_MEMBER)) {
                    names.put(member.getEndpoint(), member.getNode());
                    asked.computeIfAbsent(member.getEndpoint(), this::ask);
                }
            }
        }
        List<NodeStatus> all = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (Map.Entry<String, CompletableFuture<V1.StatusReply>> entry : asked.entrySet()) {
            boolean isRepeated = reply(entry.getValue())
                    .filter(status -> !seen.add(status.getCluster() + " " + status.getNode()))
                    .isPresent();
            if (isRepeated && !endpoints.contains(entry.getKey())) {
                continue; // the caller has named this member in another way, such as 127.0.0.1
            }
            all.add(reply(entry.getValue())
                    .map(status -> status(entry.getKey(), status))
                    .orElseGet(() -> silent(entry.getKey(), names.getOrDefault(entry.getKey(), ""), entry.getValue())));
        }
        return all;
    }

    /** Returns the members as reported by the leader or, if none of these nodes leads, by the most up-to-date node. */
    public List<Admin.Member> members(List<String> endpoints) throws InterruptedException {
        List<CompletableFuture<V1.StatusReply>> asked =
                endpoints.stream().map(this::ask).toList();
        awaitOne(asked);
        V1.StatusReply best = null;
        for (CompletableFuture<V1.StatusReply> one : asked) {
            V1.StatusReply status = reply(one).orElse(null);
            if (status != null && (best == null || FURTHER.compare(status, best) > 0)) {
                best = status;
            }
        }
        if (best == null) {
            throw new WhatnotException(
                    ErrorCode.UNAVAILABLE,
                    Outcome.NOT_APPLIED,
                    "no node answers at " + String.join(", ", endpoints)
                            + "; start one, or connect to another endpoint. " + endpoints.get(0) + ": "
                            + problem(asked.get(0)));
        }
        return best.getMembersList().stream()
                .map(member ->
                        new Admin.Member(member.getNode(), member.getEndpoint(), member.getRaft(), member.getRole()))
                .toList();
    }

    /** Waits until one node has answered, or all have failed. */
    private static void awaitOne(List<CompletableFuture<V1.StatusReply>> asked) throws InterruptedException {
        CompletableFuture<Void> over = CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new));
        asked.forEach(one -> one.thenRun(() -> over.complete(null)));
        try {
            over.get(FIRST_ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // the caller reports why no node answers
        }
    }

    private CompletableFuture<V1.StatusReply> ask(String endpoint) {
        return ask(endpoint, KEY_ATTEMPTS);
    }

    /** An instance refuses a new key while it looks for it in its table. */
    private CompletableFuture<V1.StatusReply> ask(String endpoint, int attempts) {
        return askOnce(endpoint).exceptionallyCompose(failure -> {
            StreamFailure.Reason reason = GrpcFailures.of(failure).reason();
            if (attempts == 1
                    || (reason != StreamFailure.Reason.OWN_CERTIFICATE_UNCHECKED
                            && reason != StreamFailure.Reason.OWN_CERTIFICATE_REFUSED)) {
                return CompletableFuture.failedFuture(failure);
            }
            CompletableFuture<String> paused = new CompletableFuture<>();
            scheduler.schedule(KEY_MILLIS, () -> paused.complete(endpoint));
            return paused.thenCompose(same -> ask(same, attempts - 1));
        });
    }

    private CompletableFuture<V1.StatusReply> askOnce(String endpoint) {
        try {
            return wire.status(endpoint);
        } catch (RuntimeException e) { // the wire rejects the endpoint as invalid
            return CompletableFuture.failedFuture(e);
        }
    }

    private Optional<V1.StatusReply> reply(CompletableFuture<V1.StatusReply> asked) throws InterruptedException {
        try {
            return Optional.of(asked.get(Math.max(0, untilNanos - scheduler.nanoTime()), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }

    private String problem(CompletableFuture<V1.StatusReply> asked) {
        return asked.handle((reply, failure) -> failure == null
                        ? "no answer"
                        : String.valueOf((failure instanceof CompletionException
                                        ? Objects.requireNonNullElse(failure.getCause(), failure)
                                        : failure)
                                .getMessage()))
                .getNow("no answer within " + ReadableDuration.of(wait));
    }

    private NodeStatus silent(String endpoint, String name, CompletableFuture<V1.StatusReply> asked) {
        return new NodeStatus(
                endpoint,
                Optional.of(problem(asked)),
                "",
                name,
                "",
                Optional.empty(),
                0,
                0,
                Revision.NONE,
                "",
                0,
                0,
                Map.of(),
                "",
                0,
                0,
                "",
                Optional.empty(),
                "");
    }

    private static NodeStatus status(String endpoint, V1.StatusReply reply) {
        Map<String, Long> counts = new TreeMap<>(reply.getCountersMap());
        counts.put("sessions", reply.getSessions());
        counts.put("leases", reply.getLeases());
        counts.put("waiting", reply.getWaiting());
        counts.put("namespaces", reply.getNamespaces());
        counts.put("elements", reply.getElements());
        counts.put("connections", reply.getConnections());
        counts.put("watches", reply.getWatches());
        counts.put("stateBytes", reply.getStateBytes());
        counts.put("stateBytesMax", reply.getStateBytesMax());
        String leader = reply.getLeader().getEndpoint();
        return new NodeStatus(
                endpoint,
                Optional.empty(),
                reply.getCluster(),
                reply.getNode(),
                reply.getRole(),
                leader.isEmpty() ? Optional.empty() : Optional.of(leader),
                reply.getTerm(),
                reply.getAppliedIndex(),
                new Revision(reply.getRevision()),
                reply.getVersion(),
                reply.getFeatureLevel(),
                reply.getFeatureLevelMax(),
                counts,
                reply.getClusterId(),
                reply.getRecoveryLeftMillis(),
                reply.getEpoch(),
                reply.getLog(),
                Optional.of(reply.getLeaderSinceMillis())
                        .filter(since -> since > 0)
                        .map(Instant::ofEpochMilli),
                reply.getWaitsFor());
    }
}
