package io.whatnot.core.engine.watch;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.EventCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.access.Rights;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A watch of a connection, and its position. Used only by the hub's thread. */
final class Watch {
    /** The delivery phase of a watch. */
    enum Phase {
        /** This node has not yet applied the revision that the watch requires. */
        WAITING,
        /** The initial state is being sent. */
        STATE,
        /** Events come from the history, because the client or its connection could not keep up. */
        BEHIND,
        /** Events are sent as entries are applied. */
        LIVE,
        /** The watch has ended. */
        ENDED
    }

    /** Credit is capped at this value. */
    private static final long CREDIT_MAX = 1L << 40;

    final WatchConnection connection;
    final long id;
    final String namespace;
    final AbsolutePath path;
    final boolean recursive;
    final Set<Change> changes;
    final boolean previousValue;
    private final boolean endsWithNewRights;

    Phase phase = Phase.WAITING;
    /** All matching events up to this revision have been sent. */
    long cursor;
    /** The bytes that may still be sent. Can become negative, because a revision is always sent completely. */
    long credit;
    /** What is left to send of the initial state. */
    @Nullable
    InitialState initial;

    /** The rights that filter events; null if the client may watch everything below the path. */
    private @Nullable Rights rights;
    /** The revision up to which changes of rights were taken into account. */
    private long rightsRevision;
    /** Whether the client has had the right at the watch's own path. If so, losing it there ends the watch. */
    private boolean hadRightAtPath;

    private Watch(
            WatchConnection connection,
            long id,
            String namespace,
            AbsolutePath path,
            boolean recursive,
            Set<Change> changes,
            boolean previousValue,
            boolean endsWithNewRights,
            long credit) {
        this.connection = connection;
        this.id = id;
        this.namespace = namespace;
        this.path = path;
        this.recursive = recursive;
        this.changes = changes;
        this.previousValue = previousValue;
        this.endsWithNewRights = endsWithNewRights;
        this.credit = credit;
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
        return new Watch(
                connection,
                id,
                new NamespaceCommand.Create(start.getNamespace()).namespace(), // validates the name
                AbsolutePath.parse(start.getPath()),
                start.getRecursive(),
                changes(start.getChangesList()),
                start.getPreviousValue(),
                start.getEndsWithNewRights(),
                bounded(start.getCredit()));
    }

    private static Set<Change> changes(List<V1.Change> asked) {
        if (asked.isEmpty()) {
            return EnumSet.allOf(Change.class);
        }
        Set<Change> changes = EnumSet.noneOf(Change.class);
        asked.forEach(change -> changes.add(EventCodec.decode(change)));
        return changes;
    }

    /** Allows {@code bytes} more bytes to be sent to the client. */
    void addCredit(long bytes) {
        credit = Math.min(credit + bounded(bytes), CREDIT_MAX);
    }

    /** Credit is unsigned: clients that want no limit send the maximum value. */
    private static long bounded(long bytes) {
        return bytes < 0 ? CREDIT_MAX : Math.min(bytes, CREDIT_MAX);
    }

    /** Applies new rights from a revision on. Returns a refusal if the client may no longer watch, otherwise null. */
    @Nullable
    Refused revise(long revision, Access access) {
        if (revision <= rightsRevision) {
            return null;
        }
        rightsRevision = revision;
        String user = connection.peer.user();
        Rights now = access.rights(user);
        if (endsWithNewRights && rights != null && rights != now) {
            return new Refused(ErrorCode.PERMISSION_DENIED, "the rights of user \"" + user + "\" have changed");
        }
        boolean atPath = !access.isOn() || now.allows(Right.WATCH, namespace, path);
        hadRightAtPath |= atPath;
        if (!access.isOn() || now.allowsAllBelow(Right.WATCH, namespace, path)) {
            rights = null;
            return null;
        }
        rights = now;
        return atPath || (recursive && !hadRightAtPath && now.reaches(Right.WATCH, namespace, path))
                ? null
                : new Refused(
                        ErrorCode.PERMISSION_DENIED,
                        "user \"" + user + "\" may not watch " + path + " in namespace " + namespace
                                + " as of revision " + revision + "; ask an administrator of the cluster");
    }

    /** Whether the client may see events at a path that this watch covers. */
    boolean mayTell(AbsolutePath changed) {
        return rights == null || rights.allows(Right.WATCH, namespace, changed);
    }

    boolean matches(WatchEvent event) {
        return changes.contains(event.change())
                && (recursive ? event.path().startsWith(path) : event.path().equals(path));
    }

    /** Whether the watch has credit left and its connection has room. */
    boolean hasRoom() {
        return credit > 0 && connection.hasRoom();
    }
}
