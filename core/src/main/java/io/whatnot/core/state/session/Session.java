package io.whatnot.core.state.session;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Secret;
import io.whatnot.core.state.map.Edit;
import io.whatnot.core.state.map.OrderedMap;

/**
 * The replicated state of a client's session.
 *
 * <p>Only {@link Sessions} changes it, and only the edit that created it may change it in place. In a published state
 * it is immutable.
 */
public final class Session {
    /** The estimated size of a session, without strings and answers. */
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
    /** An upper bound on the sequences of the session's answers, endings, leases and waiting requests. */
    long latest;

    /**
     * How a waiting request or a lease ended.
     *
     * @param result the answer if the client repeats the request
     * @param tombstone whether this stands for a cancelled request that may still arrive; it is kept until the client
     *     has acknowledged its sequence
     */
    public record End(Result result, boolean tombstone) {}

    /**
     * The location of an ephemeral element. Deeper elements sort first, which is the order of deletion.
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

    /** Returns this session if the edit owns it, otherwise a copy that the edit owns. */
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

    /** The session's id, which is the revision that opened it. */
    public long id() {
        return actor.session();
    }

    /** The secret with which the client opened the session. */
    public Secret secret() {
        return secret;
    }

    /** The name that the client chose. */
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

    /** The lowest sequence whose answer the client has not acknowledged. */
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

    /** The endings of waits and leases that the client did not ask for, by sequence. Kept until acknowledged. */
    public OrderedMap<Long, End> ends() {
        return ends;
    }

    /** About how much memory the ends take. */
    public long endBytes() {
        return endBytes;
    }

    /** The session's ephemeral elements. */
    public OrderedMap<Ephemeral, Boolean> ephemerals() {
        return ephemerals;
    }

    /** How much it owns: targets of leases and waiting requests, and ephemeral elements. */
    public int owned() {
        return owned;
    }

    /** The targets of its leases and waiting requests. */
    public int targets() {
        return owned - ephemerals.size();
    }

    /** The estimated memory use in bytes, without leases, waiting requests and elements; the same on all nodes. */
    public long bytes() {
        return SESSION_BYTES + name().length() + answerBytes + endBytes;
    }

    @Override
    public String toString() {
        return "session " + actor;
    }
}
