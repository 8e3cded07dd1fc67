package io.whatnot.core.engine;

import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.rules.Trees;

/** The figures of a node's status that come from its state and from its heap. */
final class StatusFigures {
    private StatusFigures() {}

    static V1.StatusReply.Builder of(State state) {
        long elements = 0;
        for (String namespace : state.elements().namespaces()) {
            elements += Trees.count(state, namespace);
        }
        V1.StatusReply.Builder status = V1.StatusReply.newBuilder()
                .setRevision(state.revision())
                .setEpoch(state.epoch())
                .setSessions(state.sessions().count())
                .setLeases(state.locks().leaseCount())
                .setWaiting(state.locks().waitingCount())
                .setNamespaces(state.elements().namespaceCount())
                .setElements(elements)
                .setStateBytes(state.bytes())
                .setFeatureLevel(state.level());
        addKeys(state, status);
        addHeap(status);
        return status;
    }

    private static void addKeys(State state, V1.StatusReply.Builder status) {
        if (state.keys().spaces().isEmpty()) {
            return;
        }
        long keys = 0;
        long leases = 0;
        for (KeySpace space : state.keys().spaces()) {
            keys += space.size();
            leases += space.leases().size();
        }
        status.putCounters("keys", keys)
                .putCounters("key_leases", leases)
                .putCounters("key_history_bytes", state.keys().historyBytes());
    }

    private static void addHeap(V1.StatusReply.Builder status) {
        Runtime jvm = Runtime.getRuntime();
        status.putCounters("heap_bytes", jvm.totalMemory() - jvm.freeMemory())
                .putCounters("heap_bytes_max", jvm.maxMemory());
    }
}
