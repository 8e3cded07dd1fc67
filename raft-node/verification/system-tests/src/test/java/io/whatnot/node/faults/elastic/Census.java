package io.whatnot.node.faults.elastic;

import io.whatnot.core.model.Revision;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.GrpcWire;
import io.whatnot.node.faults.clients.Certificates;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * What the running instances say of themselves, on ways without faults.
 *
 * @param statuses of those that answered
 */
record Census(ElasticNetwork network, List<FaultyInstance> instances, Map<FaultyInstance, V1.StatusReply> statuses) {
    static final int VOTERS_MAX = 5;
    static final int LEARNERS_MAX = 2;
    private static final Duration ANSWER = Duration.ofSeconds(5);

    /** Which history a cluster is in. Data may be lost only if this changes. */
    record Era(String clusterId, long epoch) {}

    static Census take(ElasticNetwork network, List<FaultyInstance> instances) throws InterruptedException {
        Map<FaultyInstance, V1.StatusReply> statuses = new LinkedHashMap<>();
        try (GrpcWire wire = Certificates.wire()) {
            List<CompletableFuture<V1.StatusReply>> answers = instances.stream()
                    .map(instance -> wire.status(network.clientListener(instance.address())))
                    .toList();
            long deadline = System.nanoTime() + ANSWER.toNanos();
            for (int i = 0; i < answers.size(); i++) {
                try {
                    statuses.put(
                            instances.get(i), answers.get(i).get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
                } catch (ExecutionException | TimeoutException e) {
                    // It has no status.
                }
            }
        }
        return new Census(network, instances, statuses);
    }

    /** Whether each instance has applied this revision. */
    boolean allHave(long revision) {
        return statuses.size() == instances.size()
                && statuses.values().stream().allMatch(status -> status.getRevision() >= revision);
    }

    /** The instances that have one of these roles by their own word. */
    List<FaultyInstance> inRole(String... roles) {
        return statuses.entrySet().stream()
                .filter(entry -> List.of(roles).contains(entry.getValue().getRole()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Needs a settled cluster, like the next three methods. */
    FaultyInstance leader() {
        return inRole("leader").get(0);
    }

    List<FaultyInstance> voters() {
        return listedAs("voter");
    }

    List<FaultyInstance> learners() {
        return listedAs("learner");
    }

    Era era() {
        return new Era(ofLeader().getClusterId(), Revision.epochOf(ofLeader().getRevision()));
    }

    private V1.StatusReply ofLeader() {
        return Objects.requireNonNull(statuses.get(leader()));
    }

    private List<FaultyInstance> listedAs(String role) {
        return instances.stream()
                .filter(instance -> members(role).contains(endpoint(instance)))
                .toList();
    }

    private List<String> members(String role) {
        return ofLeader().getMembersList().stream()
                .filter(member -> member.getRole().equals(role))
                .map(V1.Member::getEndpoint)
                .toList();
    }

    private String endpoint(FaultyInstance instance) {
        return network.endpoint(instance.address());
    }

    /** Why the cluster is not settled. Empty if all know one leader, and as many vote and learn as should. */
    Optional<String> disturbance() {
        List<FaultyInstance> leaders = inRole("leader");
        if (leaders.size() != 1) {
            return Optional.of("the leaders are " + leaders + " among " + instances);
        }
        for (FaultyInstance instance : instances) {
            V1.StatusReply status = statuses.get(instance);
            if (status == null) {
                return Optional.of(instance + " does not answer");
            }
            if (!instance.isReady()) {
                return Optional.of(instance + " is not ready");
            }
            if (!status.getLeader().getHere()
                    && !status.getLeader().getEndpoint().equals(endpoint(leader()))) {
                return Optional.of(instance + " does not know that " + leader() + " leads");
            }
        }
        int voters = Math.min(VOTERS_MAX, instances.size());
        int learners = Math.min(LEARNERS_MAX, instances.size() - voters);
        return mismatch("voter", voters, inRole("leader", "follower"))
                .or(() -> mismatch("learner", learners, inRole("learner")));
    }

    /** A member that has died may have the endpoint of an instance, so the instance must confirm its role. */
    private Optional<String> mismatch(String role, int count, List<FaultyInstance> confirming) {
        List<FaultyInstance> listed = listedAs(role);
        return members(role).size() == count && listed.size() == count && confirming.containsAll(listed)
                ? Optional.empty()
                : Optional.of("the " + role + "s should be " + count + " of " + instances + ", but " + leader()
                        + " lists " + members(role) + ", and " + confirming + " say that they are");
    }
}
