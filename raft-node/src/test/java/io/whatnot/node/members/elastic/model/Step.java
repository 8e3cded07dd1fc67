package io.whatnot.node.members.elastic.model;

/**
 * A step, and the world after it.
 *
 * @param actor the set with the member that acts
 * @param others the members that it concerns
 */
record Step(Kind kind, int actor, int others, World next) {
    /** In each text, the first argument is the actor, and the second the others. */
    enum Kind {
        ELECT("%s is elected by %s"),
        REPLICATE("%s sends entries to %s"),
        SEND_EARLY("%s sends its entries to %s, who may commit them"),
        COMMIT_EARLY("%s gets these entries, and commits them"),
        REQUEST("%s appends a request"),
        BEGIN_EPOCH("%s begins the epoch"),
        CRASH("%s crashes"),
        PROMOTE("%s promotes %s"),
        REMOVE("%s removes %s"),
        FINISH_CHANGE("%s leaves the joint configuration"),
        ORDER("%s tells %s to drop its data"),
        OBEY("%s drops its data"),
        LIST("%s lists %s"),
        TRUST_READ("%s reads a version that lists %s"),
        KEEP_TTL("%s writes a long ttl"),
        GRANT_TTL("%s lets a client count on a long ttl"),
        LATE_WRITE("the write that timed out takes effect"),
        SEAL("%s is sealed by a taker that does not write"),
        TAKE_OVER("a taker seals %2$s, and names the heir %1$s, in a new epoch"),
        TAKE_OVER_WITHOUT_LOSS("a taker seals %2$s, and names the heir %1$s, without loss"),
        INHERIT("%s reads that it is the heir, and leads"),
        END("%s closes as the last voter");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    String describe(World before) {
        String changes = next.changesSince(before);
        return kind.text.formatted(Ids.names(actor), Ids.names(others)) + (changes.isEmpty() ? "" : ": " + changes);
    }
}
