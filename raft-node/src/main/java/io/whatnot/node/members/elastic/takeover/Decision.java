package io.whatnot.node.members.elastic.takeover;

import java.util.OptionalLong;

/** Whether instances without a leader may found a cluster, or go on without the absent voters. */
public sealed interface Decision {
    /**
     * No other leader can serve, or none can once these instances have stopped their replicas.
     *
     * @param isAfterFence whether that is certain also of a leader that the record does not name
     */
    record Proceed(boolean isAfterFence, LeaseHolders holders) implements Decision {}

    /**
     * The instance may neither found nor take over yet.
     *
     * @param reason for people: whom it waits for, and what an operator can do
     * @param millis when this reason ends by itself; empty if that is unknown
     */
    record Wait(String reason, OptionalLong millis) implements Decision {
        public static Wait indefinitely(String reason) {
            return new Wait(reason, OptionalLong.empty());
        }

        static Wait forMillis(long millis, String reason) {
            return new Wait(reason, OptionalLong.of(millis));
        }
    }

    /** Which clients may still count on leases of the old cluster. The length of the recovery follows from it. */
    enum LeaseHolders {
        /** All are proven dead, or the fence has ended their leases. */
        NONE,
        /** The record, or its absence, tells. */
        AS_RECORDED
    }
}
