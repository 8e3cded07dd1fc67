package io.whatnot.core.state.session;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Secret;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;

/**
 * A client's presence.
 *
 * <p>Only {@link Sessions} changes it, and in place only under the edit that it was made under. In a published state it never
 * changes.
 */
public final class Session {
    /** What a session takes besides texts and answers: about. */
    static final long SESSION_BYTES = 600;

    private final Edit edit;
    private final Secret secret;
    private final long ttlMillis;

    private Actor actor;
    long deadlineMillis;
    long mark;
    OrderedMap<Long, Result> answers;
    long answerBytes;
    OrderedMap<Long, End> ends;
    long endBytes;
    OrderedMap<Ephemeral, Boolean> ephemerals;
    int owned;
    /** No answer, end, lease or waiting request of a higher sequence is known. */
    long latest;

    /**
     * What became of a wait or a lease.
     *
     * @param result what its client is told when it asks again
     * @param tombstone whether this stands for a request that was cancelled and may still arrive; it is kept until the
     *     mark has passed it
     */
    public record End(Result result, boolean tombstone) {}

    /**
     * Where an ephemeral element is; deeper ones come first, as they are deleted.
     *
     * @param namespace its namespace
     * @param path its path
     */
    public record Ephemeral(String namespace, AbsolutePath path) implements Comparable<Ephemeral> {
        @Override
        public int compareTo(Ephemeral other) {
            int order = Integer.compare(other.path.depth(), path.depth());
            order = order != 0 ? order : namespace.compareTo(other.namespace);
            return order != 0 ? order : path.compareTo(other.path);
        }
    }

    /** A new session. */
    Session(Edit edit, Actor actor, Secret secret, long ttlMillis, long deadlineMillis) {
        this.edit = edit;
        this.actor = actor;
        this.secret = secret;
        this.ttlMillis = ttlMillis;
        this.deadlineMillis = deadlineMillis;
        this.answers = OrderedMap.empty();
        this.ends = OrderedMap.empty();
        this.ephemerals = OrderedMap.empty();
    }

    /** This session if it may be changed in place under that edit, or else a copy that may be. */
    Session own(Edit edit) {
        if (this.edit == edit) {
            return this;
        }
        Session copy = new Session(edit, actor, secret, ttlMillis, deadlineMillis);
        copy.mark = mark;
        copy.answers = answers;
        copy.answerBytes = answerBytes;
        copy.ends = ends;
        copy.endBytes = endBytes;
        copy.ephemerals = ephemerals;
        copy.owned = owned;
        copy.latest = latest;
        return copy;
    }

    /** From now on its client acts in that role. */
    void actAs(String role) {
        actor = actor.as(role);
    }

    /** The revision it was opened at. */
    public long id() {
        return actor.session();
    }

    /** What its client opened it with. */
    public Secret secret() {
        return secret;
    }

    /** What its client calls itself. */
    public String name() {
        return actor.name();
    }

    /** Its client, as events show it. */
    public Actor actor() {
        return actor;
    }

    /** How long it outlives its last heartbeat. */
    public long ttlMillis() {
        return ttlMillis;
    }

    /** When it ends, in cluster time. */
    public long deadlineMillis() {
        return deadlineMillis;
    }

    /** The lowest sequence its client has no answer to, as far as it has said. */
    public long mark() {
        return mark;
    }

    /** The answers kept, by sequence. */
    public OrderedMap<Long, Result> answers() {
        return answers;
    }

    /** About how much memory the answers take. */
    public long answerBytes() {
        return answerBytes;
    }

    /** What became of its waits and leases that ended by no wish of its client, by sequence, until it knows. */
    public OrderedMap<Long, End> ends() {
        return ends;
    }

    /** About how much memory the ends take. */
    public long endBytes() {
        return endBytes;
    }

    /** The elements that end with it. */
    public OrderedMap<Ephemeral, Boolean> ephemerals() {
        return ephemerals;
    }

    /** How much it owns: targets of leases and waiting requests, and ephemeral elements. */
    public int owned() {
        return owned;
    }

    /** About how much memory it takes, without what it holds, waits for and has registered; the same on all nodes. */
    public long bytes() {
        return SESSION_BYTES + name().length() + answerBytes + endBytes;
    }

    @Override
    public String toString() {
        return "session " + actor;
    }
}
