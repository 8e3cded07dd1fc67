package io.whatnot.node.raft.log;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A Raft configuration.
 *
 * @param term the term of its log entry; 0 for the bootstrap configuration
 * @param index the index of its entry
 * @param voters the voters, as Raft endpoints
 * @param old the previous voters during joint consensus; otherwise empty
 * @param learners the members that replicate the log but do not vote
 */
public record Voters(long term, long index, List<String> voters, List<String> old, List<String> learners) {
    public static final Voters NONE = new Voters(0, 0, List.of(), List.of());

    /** Of so many voters, any two are a majority. */
    public static final int PAIR_IS_MAJORITY_MAX = 3;

    public Voters {
        voters = voters.stream().sorted().toList();
        old = old.stream().sorted().toList();
        learners = learners.stream().sorted().toList();
    }

    /** Creates a configuration without learners. */
    public Voters(long term, long index, List<String> voters, List<String> old) {
        this(term, index, voters, old, List.of());
    }

    /** Returns all voters and learners. */
    public List<String> members() {
        return Stream.concat(all().stream(), learners.stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns all voters, both new and old. */
    public List<String> all() {
        TreeMap<String, Boolean> all = new TreeMap<>();
        voters.forEach(voter -> all.put(voter, true));
        old.forEach(voter -> all.put(voter, true));
        return List.copyOf(all.keySet());
    }

    /** Whether this configuration's entry is at or after the given term and index. */
    public boolean isAtLeast(long otherTerm, long otherIndex) {
        return term != otherTerm ? term > otherTerm : index >= otherIndex;
    }
}
