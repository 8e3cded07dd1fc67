package io.whatnot.node.members.elastic.changes;

import io.whatnot.node.members.elastic.base.MemberProcess;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Seat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What a leader keeps where a later generation finds it. One object serves one term. */
public interface Recorder {
    /** Names all who are voters, or may become one now. Only while no change of the members is under way. */
    void list(List<MemberProcess> voters);

    /** Whether a takeover would know of this member, so that it may become a voter. */
    boolean lists(MemberId member);

    /** The process of a voter that has not checked in with this leader. */
    Optional<MemberProcess> processOf(MemberId member);

    /** See {@link Seat.Owner#keepTtl}. */
    CompletableFuture<Boolean> keepTtl(long millis);

    /** Completes with true once a takeover would know {@code ThisInstance.topRevision}. */
    CompletableFuture<Boolean> keepTopRevision();

    /** Looks whether another generation has taken this one's place, as after a false proof. If so, stops the replica. */
    void lookForRival();

    /** Writes the record if the {@code Fence} needs that. Only a record can have a fence. */
    default void renewIfDue() {}

    /** Whether the last attempt to write the record has ended with an error. */
    default boolean isFailing() {
        return false;
    }

    void close();
}
