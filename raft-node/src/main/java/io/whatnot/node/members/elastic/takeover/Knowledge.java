package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.base.Absence;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.Generations;
import io.whatnot.node.members.elastic.base.MemberProcess;
import io.whatnot.node.members.elastic.base.Records;
import io.whatnot.node.members.elastic.seat.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * All that an instance without a leader knows when it decides on a takeover. Times are durations up to that moment.
 *
 * @param listed the endpoints that the platform lists
 * @param leaderlessMillis since anybody had a leader, or the record began a generation
 * @param electableMillis since the voters here have been enough for an election; empty if they are not
 */
record Knowledge(
        Self self,
        ReachedInstances reached,
        Set<String> listed,
        Evidence evidence,
        long leaderlessMillis,
        OptionalLong electableMillis,
        Optional<SilentCopy> silentCopy) {

    /**
     * @param fenceMillis 0 if it has no fence
     * @param searchMillis since it has had a leader itself
     */
    record Self(
            String endpoint,
            String service,
            boolean hasReplica,
            boolean isOutsider,
            long fenceMillis,
            long searchMillis) {}

    /** An instance that has reported data lately, while none that answers has any. */
    record SilentCopy(String endpoint, Absence why, long forgottenInMillis) {}

    /** What the platform has shown. */
    sealed interface Evidence {}

    /**
     * Of a platform that keeps a record.
     *
     * @param wasSeen whether there has been a record during this search
     * @param wasRenewed whether its version has changed during this search
     * @param availableMillis since the platform last failed
     * @param fates of absent voters, as far as the platform was asked
     * @param isTable whether the instances keep the list themselves
     */
    record Recorded(
            Records.Read read,
            boolean wasSeen,
            boolean wasRenewed,
            long unchangedMillis,
            long availableMillis,
            Map<MemberId, Platform.Fate> fates,
            boolean isTable)
            implements Evidence {
        /** Null if there is none now. */
        @Nullable
        ClusterRecord record() {
            return read.record();
        }

        List<MemberProcess> voters() {
            return read.record() == null ? List.of() : read.record().voters();
        }

        /**
         * Whether no generation can serve of which the record does not tell. Either the store proves that, or all instances that can exist
         * have answered. Any sign of a later generation counts against it.
         */
        boolean isComplete(ReachedInstances reached) {
            ClusterRecord record = read.record();
            boolean knowsMore = record == null
                    ? wasSeen || reached.showsOtherInstance()
                    : reached.generation()
                            .filter(its -> Generations.isNewer(its, record.generation()))
                            .isPresent();
            return !knowsMore
                    && (read.isComplete()
                            || (read.neighbours() != null && reached.ports().containsAll(read.neighbours())));
        }

        /** Whether an instance has data of a generation that the record does not know. */
        boolean isBehind(ReachedInstances reached) {
            ClusterRecord record = read.record();
            return reached.withData()
                    .map(ReachedInstances::generationOf)
                    .anyMatch(its -> record == null || Generations.isNewer(its, record.generation()));
        }
    }

    /**
     * Of a platform that has only a list.
     *
     * @param trustedAfter null if only an operator may decide
     * @param watchedMillis for how long the list was read without a gap
     * @param recent those that it has named within the trusted time, each with the rest of that time
     * @param refusing those at which nothing has listened for the trusted time
     */
    record Listed(@Nullable Duration trustedAfter, long watchedMillis, Map<String, Long> recent, Set<String> refusing)
            implements Evidence {}
}
