package io.whatnot.core.engine.ingress;

import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The sessions that a stream is attached to. Ended sessions are removed when the set has doubled since the last
 * cleanup, so a long-lived stream keeps at most twice the number of live sessions.
 */
final class AttachedSessions {
    private static final int SIZE_MIN = 1_000;

    private final NamespaceStateMachine machine;
    private final Set<Long> sessions = ConcurrentHashMap.newKeySet();
    private volatile int cleanAt = SIZE_MIN;

    AttachedSessions(NamespaceStateMachine machine) {
        this.machine = machine;
    }

    /** Adds a session; returns false if it was already attached. */
    boolean add(long session) {
        boolean added = sessions.add(session);
        if (sessions.size() >= cleanAt) {
            clean();
        }
        return added;
    }

    /** The number of attached sessions that have not ended. */
    int countAlive() {
        clean();
        return sessions.size();
    }

    private void clean() {
        State state = machine.state();
        sessions.removeIf(
                session -> session <= state.revision() && state.sessions().get(session) == null);
        cleanAt = Math.max(SIZE_MIN, 2 * sessions.size());
    }

    boolean contains(long session) {
        return sessions.contains(session);
    }

    void remove(long session) {
        sessions.remove(session);
    }

    Set<Long> all() {
        return sessions;
    }

    int size() {
        return sessions.size();
    }
}
