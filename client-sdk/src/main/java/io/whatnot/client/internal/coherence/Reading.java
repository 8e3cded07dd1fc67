package io.whatnot.client.internal.coherence;

import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Revision;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The notes of a stripe, as a reader found them while it held the stripe's lease. So all their writes had ended.
 *
 * @param epoch that of the read. A new epoch may have lost notes
 * @param created the revision of the element's creation
 */
record Reading(long epoch, Revision created, Notes notes) {
    /** Returns null if the element has no notes. */
    static @Nullable Reading of(ElementView element, Revision readAt) {
        Notes notes = Notes.in(element);
        return notes == null ? null : new Reading(readAt.epoch(), element.createRevision(), notes);
    }

    /** Returns all writes since an earlier reading, or null if the notes don't prove what they were. */
    @Nullable
    List<Notes.Write> writesSince(Reading earlier) {
        long known = earlier.notes.version();
        boolean isSameElement =
                epoch == earlier.epoch && created.equals(earlier.created) && notes.id() == earlier.notes.id();
        if (!isSameElement || known < notes.since() || known > notes.version()) {
            return null;
        }
        return notes.writes().stream().filter(write -> write.version() > known).toList();
    }
}
