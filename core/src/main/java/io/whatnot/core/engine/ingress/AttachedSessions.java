package io.whatnot.core.engine.ingress;

import io.whatnot.core.state.NamespaceStateMachine;
import io.whatnot.core.state.State;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The sessions that a stream is attached to. Those that have ended are dropped when there are twice as many as after the last
 * time, so that a stream that lasts for ever keeps no more than twice the sessions that are alive.
 */
final class AttachedSessions {
    private static final int SIZE_MIN = 1_000;

    private final NamespaceStateMachine machine;
    private final Set<Long> sessions = ConcurrentHashMap.newKeySet();
    private volatile int cleanAt = SIZE_MIN;

    AttachedSessions(NamespaceStateMachine machine) {
        this.machine = machine;
    }

    /** False if it was there. */
    boolean add(long session) {
        boolean added = sessions.add(session);
        if (sessions.size() >= cleanAt) {
            clean();
        }
        return added;
    }

    /** How many of them are alive. */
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
