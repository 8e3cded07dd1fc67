package io.whatnot.core.engine.cache;

import io.whatnot.core.engine.cache.CacheHistory.Event;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The writes that readers hear of while they are replicated, numbered within a term. A writer invalidates after its change and ends its
 * mark after its commit, so no reader can obey a write too early. A reader that has a notice is spared the event of its entry.
 */
final class Notices {
    /** Each poll reads those that are pending. Further writes reach the readers after their commit. */
    private static final int PENDING_MAX = 1_000;

    /** A reader that is further behind drops keys a second time. */
    private static final int COMMITTED_MAX = 10_000;

    /** A proposed command. */
    static final class Notice {
        private static final long UNKNOWN = -1;

        final List<CacheWrite> writes;

        /** 0 if it was refused. The thread that applies its entry sets it, before the history has that entry. */
        volatile long revision = UNKNOWN;

        private long number;
        private long proposedAfter;

        Notice(List<CacheWrite> writes) {
            this.writes = writes;
        }
    }

    private final List<Notice> pending = new ArrayList<>();
    private final Map<Long, Long> numbersByRevision = new LinkedHashMap<>();
    private final long beganRevision;
    private long last;

    /** Readers with a lower number may know a mark that has never been, or lack one. */
    private long retractedAt;

    /** @param beganRevision no earlier leader has a later one */
    Notices(long beganRevision) {
        this.beganRevision = beganRevision;
    }

    /**
     * Returns whether the readers may hear of it now. They don't before this term has a revision of its own, by which their polls show
     * whose numbers they have, and which makes earlier leaders refuse them.
     */
    boolean add(Notice notice, long revision) {
        if (notice.revision != Notice.UNKNOWN || revision == beganRevision || pending.size() >= PENDING_MAX) {
            return false;
        }
        notice.number = ++last;
        notice.proposedAfter = revision;
        return pending.add(notice);
    }

    /** Ends those whose outcome the state at this revision has. Returns the ones that have had no effect. */
    List<Notice> settle(long revision) {
        List<Notice> retracted = new ArrayList<>(0);
        for (Iterator<Notice> each = pending.iterator(); each.hasNext(); ) {
            Notice notice = each.next();
            long at = notice.revision;
            if (at == Notice.UNKNOWN || at > revision) {
                continue;
            }
            each.remove();
            // A repeated command gets the revision of its first copy.
            if (at <= notice.proposedAfter || numbersByRevision.putIfAbsent(at, notice.number) != null) {
                retracted.add(notice);
                retractedAt = ++last;
            } else if (numbersByRevision.size() > COMMITTED_MAX) {
                numbersByRevision.remove(numbersByRevision.keySet().iterator().next());
            }
        }
        return retracted;
    }

    /** An answer has all notices up to this one. */
    long last() {
        return last;
    }

    /** Whether an answer at this revision came from this leader. */
    boolean isOfThisTerm(long revision) {
        return revision > beganRevision;
    }

    boolean wasRetractedAfter(long number) {
        return number < retractedAt;
    }

    /** Whether a reader with the notices up to this number has the write of that revision. */
    boolean covers(long number, long revision) {
        return number != 0 && numbersByRevision.getOrDefault(revision, Long.MAX_VALUE) <= number;
    }

    /** The pending writes after that number, as the events that they will be. */
    List<Event> pendingAfter(long number) {
        List<Event> events = new ArrayList<>();
        for (int i = pending.size() - 1; i >= 0 && pending.get(i).number > number; i--) {
            for (CacheWrite write : pending.get(i).writes) {
                events.add(new Event(Long.MAX_VALUE, write.cache(), CacheHistory.Kind.WRITTEN, write.keys()));
            }
        }
        return events;
    }

    /** What the pending writes put into the marks of a cache. */
    Map<AbsolutePath, CacheKeys> marksOf(CachePaths cache) {
        Map<AbsolutePath, CacheKeys> marks = new HashMap<>();
        for (Notice notice : pending) {
            for (CacheWrite write : notice.writes) {
                if (write.mark() != null && write.cache().equals(cache)) {
                    marks.put(write.mark(), write.keys());
                }
            }
        }
        return marks;
    }
}
