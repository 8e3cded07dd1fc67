package io.whatnot.node.members.fixed.recovery;

import java.util.List;
import java.util.Set;

/** Chooses the nodes that bootstrap a new cluster together with this node. */
public interface Founders {
    /** Returns the Raft endpoints of the nodes that must first be asked whether they belong to a cluster. */
    List<String> others();

    /**
     * Returns the founders, including this node, after the other nodes have reported that they belong to no cluster.
     * Empty while this node must not bootstrap.
     *
     * @param others the result of {@link #others}
     */
    List<String> chosenFrom(List<String> others);

    /**
     * Describes what the bootstrap is waiting for, for a log message.
     *
     * @param answered the nodes that have reported that they belong to no cluster
     */
    String waitingFor(List<String> others, Set<String> answered);

    /** A node has not answered one request. */
    default void unanswered(String other) {}

    /** This node has answered its own request, because the address leads to it. */
    default void answeredItself(String other) {}

    /** Whether this is only an address to ask, which may be another name of this node. */
    default boolean mayBeSelf(String other) {
        return false;
    }

    /** Whether this node joins an existing cluster of which it is not a founder. */
    boolean joinInstead();

    /** Uses exactly the nodes in the settings as founders. */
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
