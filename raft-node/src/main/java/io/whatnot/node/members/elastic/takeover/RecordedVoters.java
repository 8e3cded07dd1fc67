package io.whatnot.node.members.elastic.takeover;

import io.whatnot.node.members.elastic.base.ClusterRecord;
import io.whatnot.node.members.elastic.base.Generations;
import io.whatnot.node.members.elastic.base.MemberProcess;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The voters that a takeover has read in the record, compared with the instances that it has reached.
 *
 * @param record null if there is none
 * @param service that of this instance
 * @param listed the endpoints that the platform lists
 * @param mayPassOver whether the absent have had their time to answer
 */
record RecordedVoters(@Nullable ClusterRecord record, String service, Set<String> listed, boolean mayPassOver) {
    List<MemberProcess> all() {
        return record == null ? List.of() : record.voters();
    }

    Set<String> endpoints() {
        return all().stream().map(voter -> voter.id().endpoint()).collect(Collectors.toSet());
    }

    /** An objection if the record is that of another service, whose voters may still run; otherwise empty. */
    String ofOtherService(Predicate<MemberProcess> hasEnded) {
        if (record == null
                || record.service().equals(service)
                || all().stream()
                        .allMatch(
                                hasEnded.or(voter -> listed.contains(voter.id().endpoint())))) {
            return "";
        }
        return "the cluster's name is in use by " + record.service() + ", but this instance is one of " + service
                + ". Give each service's cluster a name of its own";
    }

    /** Whether an instance has data of a generation that the record does not know. */
    boolean areBehind(ReachedInstances reached) {
        return reached.withData()
                .map(ReachedInstances::generationOf)
                .anyMatch(its -> record == null || Generations.isNewer(its, record.generation()));
    }

    /**
     * Names the voters that are absent and may still serve. Empty if there are none, or if they can't form a majority.
     *
     * @param more adds to the description of a voter
     */
    String describeAbsent(
            ReachedInstances reached, Predicate<MemberProcess> hasEnded, Function<MemberProcess, String> more) {
        if (record == null || (mayPassOver && reached.meetsEveryMajority(record.generation()))) {
            return "";
        }
        return all().stream()
                .filter(voter -> !hasEnded.test(voter) && reached.of(voter.id()).isEmpty())
                .map(voter -> {
                    String endpoint = voter.id().endpoint();
                    String why = Objects.toString(reached.absent().get(endpoint), "another instance answers there");
                    return endpoint + " (" + why + more.apply(voter) + ")";
                })
                .collect(Collectors.joining("; "));
    }
}
