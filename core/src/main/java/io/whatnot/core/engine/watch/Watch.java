package io.whatnot.core.engine.watch;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Right;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.access.Rights;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A watch of a connection, and its position. Used only by the hub's thread. */
final class Watch {
    /** The delivery phase of a watch. {@link OpenWatches} changes it. */
    enum Phase {
        /** This node has not yet applied the revision that the watch requires. */
        WAITING,
        /** It is in a {@link Lane}, and gets the initial state or events from the history. */
        BEHIND,
        /** It is behind, and has no credit. */
        PARKED,
        /** It has got the beginning of its initial state, and waits in the {@link StateQueue}. */
        QUEUED,
        /** Events are sent as entries are applied. */
        LIVE,
        ENDED
    }

    /** Credit is capped at this value. */
    private static final long CREDIT_MAX = 1L << 40;

    /** The memory of a watch that shares nothing with others, and what each section of its path adds to an index. */
    private static final int BYTES = 800;

    private static final int SECTION_BYTES = 250;

    final WatchConnection connection;
    final long id;
    private final boolean endsWithNewRights;

    /** Must not change while the watch is in an index. */
    Selection selection;

    Phase phase = Phase.WAITING;
    /** All matching events up to this revision have been sent. A watch in an index can be further. */
    long cursor;
    /** The bytes that may still be sent. Can become negative, because a revision is always sent completely. */
    long credit;
    /** Set while it is BEHIND. */
    @Nullable
    Lane lane;
    /** What is left to send of the initial state. */
    @Nullable
    InitialState initial;

    /** The revision up to which changes of rights were taken into account. */
    private long rightsRevision;
    /** Whether the client has had the right at the watch's own path. If so, losing it there ends the watch. */
    private boolean hadRightAtPath;

    private Watch(WatchConnection connection, long id, V1.StartWatch start) {
        this.connection = connection;
        this.id = id;
        this.selection = Selection.of(start);
        this.endsWithNewRights = start.getEndsWithNewRights();
        this.credit = bounded(start.getCredit());
    }

    /**
     * Creates a watch from a client's request.
     *
     * @throws IllegalArgumentException if the namespace, path or options are invalid
     */
    static Watch of(WatchConnection connection, long id, V1.StartWatch start) {
        if (start.getInitialState() && start.getAfter() != 0) {
            throw new IllegalArgumentException("a watch begins with the initial state or after a revision, not both");
        }
        if (start.getFromBeginning() && (start.getInitialState() || start.getAfter() != 0)) {
            throw new IllegalArgumentException("a watch with from_beginning can't also have after or initial_state");
        }
        if (start.getAfter() < 0 || start.getMinRevision() < 0) {
            throw new IllegalArgumentException("a watch can't begin after revision "
                    + Long.toUnsignedString(start.getAfter()) + " or wait for "
                    + Long.toUnsignedString(start.getMinRevision()) + "; the largest revision is " + Long.MAX_VALUE);
        }
        return new Watch(connection, id, start);
    }

    String namespace() {
        return selection.namespace();
    }

    /** About how much memory the watch takes at most. */
    long bytes() {
        AbsolutePath path = selection.path();
        return BYTES + (long) SECTION_BYTES * path.depth() + 2L * path.length();
    }

    /** Allows {@code bytes} more bytes to be sent to the client. */
    void addCredit(long bytes) {
        credit = Math.min(credit + bounded(bytes), CREDIT_MAX);
    }

    /** Credit is unsigned: clients that want no limit send the maximum value. */
    private static long bounded(long bytes) {
        return bytes < 0 ? CREDIT_MAX : Math.min(bytes, CREDIT_MAX);
    }

    /**
     * Applies new rights from a revision on. Returns a refusal if the client may no longer watch, otherwise null.
     *
     * @param reselect gets the new selection, if that changes
     */
    @Nullable
    @SuppressWarnings("ReferenceEquality") // the rights of a user are replaced when they change
    Refused revise(long revision, Access access, Consumer<Selection> reselect) {
        if (revision <= rightsRevision) {
            return null;
        }
        rightsRevision = revision;
        String user = connection.peer.user();
        String namespace = selection.namespace();
        AbsolutePath path = selection.path();
        Rights before = selection.rights();
        Rights now = access.rights(user);
        if (endsWithNewRights && before != null && before != now) {
            return new Refused(ErrorCode.PERMISSION_DENIED, "the rights of user \"" + user + "\" have changed");
        }
        boolean atPath = !access.isOn() || now.allows(Right.WATCH, namespace, path);
        hadRightAtPath |= atPath;
        Rights filter = !access.isOn() || now.allowsAllBelow(Right.WATCH, namespace, path) ? null : now;
        if (filter != before) {
            reselect.accept(selection.with(filter));
        }
        return atPath || (selection.recursive() && !hadRightAtPath && now.reaches(Right.WATCH, namespace, path))
                ? null
                : new Refused(
                        ErrorCode.PERMISSION_DENIED,
                        "user \"" + user + "\" may not watch " + path + " in namespace " + namespace
                                + " as of revision " + revision + "; ask an administrator of the cluster");
    }
}
