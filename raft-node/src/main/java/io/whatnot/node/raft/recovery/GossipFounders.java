package io.whatnot.node.raft.recovery;

import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Whom gossip finds. The first seed chooses the founders, as soon as there are enough: one node alone, so that no two clusters begin where
 * the network is split. All others wait for its choice, and join if they are not in it.
 */
public final class GossipFounders implements Founders {
    private final String self;
    private final String first;
    private final int voters;
    private final Supplier<List<String>> found;

    /**
     * @param seeds where nodes reach the seeds; without any this node is the first itself
     * @param voters how many found a cluster
     * @param found all others that are known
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
