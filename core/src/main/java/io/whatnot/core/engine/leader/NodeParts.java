package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.cache.CacheHistory;
import io.whatnot.core.engine.observe.AuditTrail;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.time.Scheduler;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that its leader uses, and that outlast a term.
 *
 * @param endpoint where clients reach this node
 * @param levelMax the newest feature level that its software supports
 * @param reads runs long work on a published state
 * @param audit gives the audit trail; null if there is none
 */
public record NodeParts(
        String endpoint,
        int levelMax,
        long electionTimeoutMillis,
        NamespaceStateMachine machine,
        ReplicatedLog log,
        Scheduler scheduler,
        Executor reads,
        StoredTtl storedTtl,
        AccessGate accessGate,
        CacheHistory caches,
        Supplier<@Nullable AuditTrail> audit) {
    State state() {
        return machine.state();
    }
}
