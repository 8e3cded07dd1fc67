package io.whatnot.compare.distance;

import java.time.Duration;

/** A row. */
enum Operation {
    LOCK("a lock and its release"),
    FIRST_LOCK("the same after a pause"),
    HAND_OVER("a hand-over to another process"),
    PERMIT("a permit and its release"),
    ANNOTATION("`@WithLease`"),
    RUN_ONCE("`runOnce`"),
    PUT("a put"),
    GET("a linearizable get"),
    EVENT("from a put to its event elsewhere"),
    MESSAGE("from a message to its subscriber"),
    EVICTION("an eviction"),
    FIRST_EVICTION("the same after a pause"),
    TABLE_WRITE("a write of a listed table"),
    UPDATE("`update`"),
    COMMIT("Hibernate's commit");

    final String title;

    Operation(String title) {
        this.title = title;
    }

    boolean followsPause() {
        return this == FIRST_LOCK || this == FIRST_EVICTION;
    }

    /** Before each call. The short one lets all that the last call has begun come to its end. */
    Duration pause() {
        return followsPause() ? Duration.ofSeconds(4) : Network.ROUND_TRIP.multipliedBy(6);
    }

    /** Whether its time ends in another process. */
    boolean endsElsewhere() {
        return this == HAND_OVER || this == EVENT || this == MESSAGE;
    }
}
