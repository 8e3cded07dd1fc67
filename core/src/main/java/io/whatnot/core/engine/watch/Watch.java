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

/** One watch of one connection, and how far it has got. Only the hub's one thread touches it. */
final class Watch {
    /** Where its next events come from. */
    enum Phase {
        /** Nowhere yet: this node is not as new as the watch wants. */
        WAITING,
        /** The initial state is being sent. */
        STATE,
        /** The history, for the client or its connection could not take events as they came. */
        BEHIND,
        /** Each entry as it is applied. */
        LIVE,
        /** Nowhere: it is over. */
        ENDED
    }

    /** More credit than this is as good as this. */
    private static final long CREDIT_MAX = 1L << 40;

    final WatchConnection connection;
    final long id;
    final String namespace;
    final AbsolutePath path;
    final boolean recursive;
    final Set<Change> changes;
    final boolean previousValue;

    Phase phase = Phase.WAITING;
    /** Everything that matters up to this revision was sent. */
    long cursor;
    /** How many bytes more may be sent; a revision once begun is sent whole, so it may get below 0. */
    long credit;
    /** What is left to send of the initial state. */
    @Nullable
    InitialState initial;

    /** What its client may watch, if that is not all below the path; else null. */
    private @Nullable Rights rights;
    /** The revision up to which changes of rights were taken into account. */
    private long rightsRevision;

    private Watch(
            WatchConnection connection,
            long id,
            String namespace,
            AbsolutePath path,
            boolean recursive,
            Set<Change> changes,
            boolean previousValue,
            long credit) {
        this.connection = connection;
        this.id = id;
        this.namespace = namespace;
        this.path = path;
        this.recursive = recursive;
        this.changes = changes;
        this.previousValue = previousValue;
        this.credit = credit;
    }

    /**
     * What a client asked for.
     *
     * @throws IllegalArgumentException if its name, its path or what it is to be told breaks a rule
     */
    static Watch of(WatchConnection connection, long id, V1.StartWatch start) {
        if (start.getInitialState() && start.getAfter() != 0) {
            throw new IllegalArgumentException("a watch begins with the initial state or after a revision, not both");
        }
        if (start.getAfter() < 0 || start.getMinRevision() < 0) {
            throw new IllegalArgumentException("a watch can't begin after revision "
                    + Long.toUnsignedString(start.getAfter()) + " or wait for "
                    + Long.toUnsignedString(start.getMinRevision()) + "; the largest revision is " + Long.MAX_VALUE);
        }
        return new Watch(
                connection,
                id,
                new NamespaceCommand.Create(start.getNamespace()).namespace(), // whose rules about names hold
                AbsolutePath.parse(start.getPath()),
                start.getRecursive(),
                changes(start.getChangesList()),
                start.getPreviousValue(),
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

    /** Its client can take so many bytes more. */
    void addCredit(long bytes) {
        credit = Math.min(credit + bounded(bytes), CREDIT_MAX);
    }

    /** The number is unsigned: clients that want no limit send the largest there is. */
    private static long bounded(long bytes) {
        return bytes < 0 ? CREDIT_MAX : Math.min(bytes, CREDIT_MAX);
    }

    /** Goes by other rights from a revision on. Tells why the watch is over, if its client may not watch the path any more; else null. */
    @Nullable
    Refused revise(long revision, Access access) {
        if (revision <= rightsRevision) {
            return null;
        }
        rightsRevision = revision;
        String user = connection.peer.user();
        Rights now = access.rights(user);
        if (!access.isOn() || now.allowsAllBelow(Right.WATCH, namespace, path)) {
            rights = null;
            return null;
        }
        rights = now;
        return now.allows(Right.WATCH, namespace, path)
                ? null
                : new Refused(
                        ErrorCode.PERMISSION_DENIED,
                        "user \"" + user + "\" may not watch " + path + " in namespace " + namespace
                                + " as of revision " + revision + "; ask an administrator of the cluster");
    }

    /** Whether its client may be told of what happens at a path that it covers. */
    boolean mayTell(AbsolutePath changed) {
        return rights == null || rights.allows(Right.WATCH, namespace, changed);
    }

    boolean matches(WatchEvent event) {
        return changes.contains(event.change())
                && (recursive ? event.path().startsWith(path) : event.path().equals(path));
    }

    /** Whether there is room for more at both its own end and its connection's. */
    boolean hasRoom() {
        return credit > 0 && connection.hasRoom();
    }
}
