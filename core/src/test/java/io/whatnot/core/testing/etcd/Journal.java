package io.whatnot.core.testing.etcd;

import io.whatnot.core.engine.keys.KeyWatchRequest;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyRange;
import java.util.ArrayList;
import java.util.List;

/** Everything that the clients of a run did and were told. Times are nanoseconds since the start, and all differ. */
final class Journal {
    /** A watch on one node, from its request to its end. A client that resumes elsewhere begins another. */
    record Watch(String node, KeyWatchRequest request, long begunNanos, List<Told> told) {
        @Override
        public String toString() {
            return "the watch of " + request.range() + " from revision " + request.startRevision() + " at " + node
                    + ", begun at " + begunNanos / 1_000_000 + " ms";
        }
    }

    record Told(long nanos, WatchNews news) {}

    /** A client has counted on the etcd-style lock for this time. */
    record Hold(String client, long fromNanos, long untilNanos) {}

    /** A native client has held the prefix lock on {@link #FROZEN} from its token up to this revision, at least. */
    record Freeze(long token, long untilRevision) {}

    /** The keys below the path that native clients lock. */
    static final KeyRange FROZEN = KeyRange.withPrefix(Key.of(FreezeLoad.PATH + "/"));

    final List<Call> calls = new ArrayList<>();
    final List<Watch> watches = new ArrayList<>();
    final List<Hold> holds = new ArrayList<>();
    final List<Freeze> freezes = new ArrayList<>();
    final Timeline timeline = new Timeline();
}
