package io.whatnot.node.members.elastic.model;

/**
 * A Raft configuration.
 *
 * @param old the voters before the change, if the configuration is joint; otherwise nobody
 */
record Voters(int current, int old) {
    static final Voters NONE = new Voters(0, 0);

    static Voters of(int voters) {
        return new Voters(voters, 0);
    }

    int all() {
        return current | old;
    }

    boolean isJoint() {
        return old != 0;
    }

    boolean isQuorum(int members) {
        return isMajority(members, current) && (!isJoint() || isMajority(members, old));
    }

    static boolean isMajority(int members, int voters) {
        return 2 * Integer.bitCount(members & voters) > Integer.bitCount(voters);
    }

    @Override
    public String toString() {
        return (isJoint() ? Ids.names(old) + ">" : "") + Ids.names(current);
    }
}
