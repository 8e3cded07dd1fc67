package io.whatnot.client.internal.watch;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Revision;
import io.whatnot.core.protocol.EventCodec;
import io.whatnot.core.protocol.v1.V1;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a watch.
 *
 * @param namespace the namespace to watch
 * @param path the path to watch
 * @param recursive whether to include all descendants
 * @param changes the kinds of change to report; empty for all
 * @param initialState whether to begin with the current state
 * @param after otherwise, the revision after which to begin; null for the revision at which the watch starts
 * @param previousValues whether events include the previous value
 */
record WatchSpec(
        String namespace,
        AbsolutePath path,
        boolean recursive,
        Set<Change> changes,
        boolean initialState,
        @Nullable Revision after,
        boolean previousValues) {
    /**
     * Builds the message that starts or resumes the watch.
     *
     * @param seen the newest revision that the client has seen: the watch begins no earlier
     */
    V1.StartWatch.Builder start(boolean initialState, long after, long seen, long credit) {
        V1.StartWatch.Builder start = V1.StartWatch.newBuilder()
                .setNamespace(namespace)
                .setPath(path.toString())
                .setRecursive(recursive)
                .setPreviousValue(previousValues)
                .setInitialState(initialState)
                .setAfter(initialState ? 0 : after)
                .setMinRevision(initialState || after == 0 ? seen : 0)
                .setCredit(credit);
        changes.forEach(change -> start.addChanges(EventCodec.encode(change)));
        return start;
    }
}
