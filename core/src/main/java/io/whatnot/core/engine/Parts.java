package io.whatnot.core.engine;

import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.cache.CacheHistory;
import io.whatnot.core.engine.ingress.ControlHub;
import io.whatnot.core.engine.ingress.EarlyAnswers;
import io.whatnot.core.engine.leader.Leadership;
import io.whatnot.core.engine.leader.StoredTtl;
import io.whatnot.core.engine.observe.RequestStatistics;
import io.whatnot.core.engine.read.CatchUp;
import io.whatnot.core.engine.read.LastKnownState;
import io.whatnot.core.engine.waits.WaitHistory;
import io.whatnot.core.engine.watch.WatchHub;
import io.whatnot.core.state.commands.NamespaceStateMachine;

/** The parts that {@link Engine} has connected, for the classes that work with many of them. */
record Parts(
        ReplicatedLog log,
        NamespaceStateMachine machine,
        Counters counters,
        RequestStatistics requests,
        AccessGate accessGate,
        StoredTtl storedTtl,
        Leadership leadership,
        CatchUp catchUp,
        LastKnownState lastKnown,
        WaitHistory waits,
        ControlHub controlHub,
        EarlyAnswers earlyAnswers,
        WatchHub watchHub,
        CacheHistory caches,
        String cluster,
        int levelMax,
        long electionTimeoutMillis) {}
