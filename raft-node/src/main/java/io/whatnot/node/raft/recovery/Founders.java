package io.whatnot.node.raft.recovery;

import java.util.List;
import java.util.Set;

/** With whom a node that belongs to no cluster yet may found one. */
public interface Founders {
    /** Whom to ask first whether they belong to one, by where nodes reach them. */
    List<String> others();

    /**
     * Whom to found it with, this node too, after these others have said that they belong to none. Empty as long as this node is not to.
     *
     * @param others what {@link #others} said
     */
    List<String> chosenFrom(List<String> others);

    /** For people: what it waits for.
     *
     * @param answered who has said that he belongs to none */
    String waitingFor(List<String> others, Set<String> answered);

    /** Whether to join, if there is a cluster already that this node did not found. */
    boolean joinInstead();

    /** Those of the settings, all of them and nobody else. */
    static Founders fixed(String self, List<String> all) {
        return new Founders() {
            @Override
            public List<String> others() {
                return all.stream().filter(voter -> !voter.equals(self)).toList();
            }

            @Override
            public List<String> chosenFrom(List<String> others) {
                return all;
            }

            @Override
            public String waitingFor(List<String> others, Set<String> answered) {
                return "a new cluster starts when all " + all.size() + " nodes have started. Missing: "
                        + others.stream()
                                .filter(other -> !answered.contains(other))
                                .toList();
            }

            @Override
            public boolean joinInstead() {
                return false;
            }
        };
    }
}
