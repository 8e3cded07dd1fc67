package io.whatnot.node.raft.recovery;

import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Chooses founders from the nodes that gossip discovers, as soon as there are enough. Only the first seed chooses, so a
 * network partition can't create two clusters. The other nodes wait for its choice, and join if they were not chosen.
 */
public final class GossipFounders implements Founders {
    private final String self;
    private final String first;
    private final int voters;
    private final Supplier<List<String>> found;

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
    }

    @Override
    public List<String> others() {
        return found.get();
    }

    @Override
    public List<String> chosenFrom(List<String> others) {
        return !first.equals(self) || others.size() + 1 < voters
                ? List.of()
                : Stream.concat(Stream.of(self), others.stream().limit(voters - 1))
                        .toList();
    }

    @Override
    public String waitingFor(List<String> others, Set<String> answered) {
        return "a new cluster starts when there are " + voters + " nodes, including the first seed, " + first
                + " (its endpoint for nodes). Found so far: " + others;
    }

    @Override
    public boolean joinInstead() {
        return true;
    }
}
