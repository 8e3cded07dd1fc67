package io.whatnot.node.members.fixed.recovery;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Chooses founders from the nodes that gossip discovers, as soon as there are enough. Only the first seed chooses, so a
 * network partition can't create two clusters. The other nodes wait for its choice, and join if they were not chosen.
 *
 * <p>The first seed may have lost its folder while its cluster runs. So it first needs an answer from all other seeds,
 * whether gossip has found them or not. It passes over only a name that keeps leading to itself.
 */
public final class GossipFounders implements Founders {
    /** About five seconds of requests. */
    static final int OWN_ANSWERS_MAX = 50;

    private final String self;
    private final String first;
    private final int voters;
    private final Supplier<List<String>> found;
    /** The seeds that this node must ask, with the number of requests in a row that it has answered itself. */
    private final Map<String, Integer> ownAnswers = new ConcurrentHashMap<>();

    /**
     * @param seeds the Raft endpoints of the seeds; if empty, this node is the first seed
     * @param voters the number of founders
     * @param found supplies all other known nodes
     */
    public GossipFounders(String self, List<String> seeds, int voters, Supplier<List<String>> found) {
        this.self = self;
        this.first = seeds.isEmpty() ? self : seeds.get(0);
        this.voters = voters;
        this.found = found;
        if (first.equals(self)) {
            seeds.stream().filter(seed -> !seed.equals(self)).forEach(seed -> ownAnswers.put(seed, 0));
        }
    }

    @Override
    public List<String> others() {
        return Stream.concat(found.get().stream(), ownAnswers.keySet().stream().filter(seed -> !isSelf(seed)))
                .distinct()
                .toList();
    }

    @Override
    public void unanswered(String other) {
        ownAnswers.replace(other, 0);
    }

    @Override
    public void answeredItself(String other) {
        ownAnswers.computeIfPresent(other, (seed, times) -> Math.min(times + 1, OWN_ANSWERS_MAX));
    }

    @Override
    public boolean mayBeSelf(String other) {
        return !found.get().contains(other);
    }

    @Override
    public List<String> chosenFrom(List<String> others) {
        List<String> nodes = nodesAmong(others);
        if (!first.equals(self) || nodes.size() + 1 < voters) {
            return List.of();
        }
        return Stream.concat(Stream.of(self), nodes.stream().limit(voters - 1)).toList();
    }

    private boolean isSelf(String seed) {
        return ownAnswers.getOrDefault(seed, 0) >= OWN_ANSWERS_MAX;
    }

    /** A seed is no founder until it is found, because its node may have another name for itself. */
    private List<String> nodesAmong(List<String> others) {
        List<String> nodes = found.get();
        return others.stream().filter(nodes::contains).toList();
    }

    @Override
    public String waitingFor(List<String> others, Set<String> answered) {
        List<String> silent = others.stream()
                .filter(other -> ownAnswers.containsKey(other) && !answered.contains(other))
                .toList();
        if (!silent.isEmpty()) {
            return "this is the first seed, and it has no cluster. It creates one only when all other seeds have said that they"
                    + " have none, but these do not answer: " + silent
                    + ". Start them, or take them off this node's seeds";
        }
        List<String> nodes = nodesAmong(others);
        String rule = "a new cluster starts when there are " + voters + " nodes, including the first seed, " + first
                + " (its endpoint for nodes). Found so far: " + nodes;
        return first.equals(self) || nodes.contains(first)
                ? rule
                : rule + ". None of these nodes has the endpoint " + first
                        + ", and neither has this one. The first seed"
                        + " must be written exactly as one node writes its own endpoint, so a name for several addresses"
                        + " never creates a cluster: list one node before it";
    }

    @Override
    public boolean joinInstead() {
        return true;
    }
}
