package io.whatnot.core.engine;

import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.rules.Trees;
import io.whatnot.core.time.ProcessUsage;

/** The figures of a node's status that come from its state and from its process. */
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
        addProcess(status);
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

    private static void addProcess(V1.StatusReply.Builder status) {
        Runtime jvm = Runtime.getRuntime();
        ProcessUsage usage = ProcessUsage.now();
        usage.cpuNanos().ifPresent(nanos -> status.putCounters("process_cpu_micros", nanos / 1000));
        usage.contextSwitches().ifPresent(switches -> status.putCounters("process_context_switches", switches));
        status.putCounters("process_start_millis", ProcessUsage.startMillis())
                .putCounters("heap_bytes", jvm.totalMemory() - jvm.freeMemory())
                .putCounters("heap_bytes_max", jvm.maxMemory());
    }
}
