package io.whatnot.client.internal;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.client.Outcome;
import io.whatnot.client.Saved;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.backup.Backup;
import io.whatnot.client.internal.backup.Export;
import io.whatnot.client.internal.backup.Source;
import io.whatnot.client.internal.connection.LastKnownReader;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.Wire;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Makes backups and exports. It reads one node's last known state only if a current read has timed out and no node knows
 * a leader.
 */
record Saving(NamespaceManager whatnot, Requests requests, Wire wire) {
    private static final Duration STATUS_WAIT = Duration.ofSeconds(5);

    private interface Writer {
        Map<String, Long> write(Source source) throws IOException, InterruptedException;
    }

    Map<String, Long> backup(OutputStream out) throws IOException, InterruptedException {
        return new Backup(whatnot, Source.current(requests), out).write();
    }

    Saved backupNewest(OutputStream out) throws IOException, InterruptedException {
        return save(source -> new Backup(whatnot, source, out).write());
    }

    Saved exportNewest(String namespace, OutputStream out) throws IOException, InterruptedException {
        return save(source -> {
            Export export = Export.of(source, namespace);
            export.requireNamespace();
            return Map.of("elements", export.writeTo(out));
        });
    }

    private Saved save(Writer writer) throws IOException, InterruptedException {
        Source current = Source.current(requests);
        try {
            current.read(new Query.WhoAmI(), Result.Identity.class);
        } catch (WhatnotException e) {
            if (e.code() != ErrorCode.UNAVAILABLE && e.code() != ErrorCode.TIMEOUT) {
                throw e;
            }
            return saveWithoutLeader(writer, e);
        }
        return new Saved(writer.write(current), Optional.empty());
    }

    private Saved saveWithoutLeader(Writer writer, WhatnotException unanswered)
            throws IOException, InterruptedException {
        List<NodeStatus> nodes = whatnot.nodes(STATUS_WAIT).stream()
                .filter(node -> node.problem().isEmpty())
                .toList();
        long clusters = nodes.stream()
                .map(NodeStatus::clusterId)
                .filter(id -> !id.isEmpty())
                .distinct()
                .count();
        if (nodes.isEmpty() || nodes.stream().anyMatch(node -> node.leader().isPresent())) {
            throw unanswered;
        }
        if (clusters > 1) {
            throw unavailable("the nodes belong to " + clusters + " clusters; connect only to the one to save");
        }
        Map<String, Saved.Staleness> byEndpoint = new HashMap<>();
        for (NodeStatus node : nodes) {
            lastKnown(node.endpoint()).ifPresent(known -> byEndpoint.put(node.endpoint(), known));
        }
        Map.Entry<String, Saved.Staleness> newest = byEndpoint.entrySet().stream()
                .max(Comparator.comparing(each -> each.getValue().revision()))
                .orElseThrow(() -> unavailable("no node that answers has data. A node loses a log in memory when it"
                        + " restarts. If it has just started with a log on disk, try again when it has read it"));
        try (LastKnownReader reader = new LastKnownReader(requests.context(), wire, newest.getKey())) {
            return new Saved(writer.write(reader::read), Optional.of(newest.getValue()));
        }
    }

    /** Empty if the node has no data, or does not answer. */
    private Optional<Saved.Staleness> lastKnown(String endpoint) throws InterruptedException {
        V1.StatusReply status;
        try {
            status = wire.status(endpoint).get(STATUS_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException silent) {
            return Optional.empty();
        }
        V1.LastKnown known = status.getLastKnown();
        long revision = status.hasLastKnown() ? known.getRevision() : status.getRevision(); // a node with a leader
        Optional<Duration> age = status.hasLastKnown() && !known.getFromDisk()
                ? Optional.of(Duration.ofMillis(known.getAgeMillis()))
                : Optional.empty();
        return revision == 0
                ? Optional.empty()
                : Optional.of(new Saved.Staleness(status.getNode(), new Revision(revision), age));
    }

    private static WhatnotException unavailable(String why) {
        return new WhatnotException(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, "there is no leader, and " + why);
    }
}
