package io.whatnot.core.engine.ingress;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The streams that get the pushes of each session. A client has two streams while it tries another node, and both can
 * lead to this node. The node can't know which one the client keeps, so it pushes to both. Safe for all threads.
 *
 * @param <S> a stream
 */
final class SessionStreams<S> {
    /** Limits the work for one push. Above this number, the stream that attached first gets no more pushes. */
    static final int STREAMS_MAX = 8;

    /** The lists never change, so readers need no lock. */
    private final Map<Long, List<S>> streams = new ConcurrentHashMap<>();

    void add(long session, S stream) {
        streams.merge(session, List.of(stream), (old, one) -> {
            List<S> all = without(old, stream);
            if (all.size() == STREAMS_MAX) {
                all.remove(0);
            }
            all.add(stream);
            return all;
        });
    }

    void remove(long session, S stream) {
        streams.computeIfPresent(session, (id, old) -> {
            List<S> rest = without(old, stream);
            return rest.isEmpty() ? null : rest;
        });
    }

    /** Forgets a session that has ended. */
    void remove(long session) {
        streams.remove(session);
    }

    List<S> of(long session) {
        return streams.getOrDefault(session, List.of());
    }

    Set<Long> sessions() {
        return streams.keySet();
    }

    private static <S> List<S> without(List<S> streams, S stream) {
        List<S> rest = new ArrayList<>(streams);
        rest.remove(stream);
        return rest;
    }
}
