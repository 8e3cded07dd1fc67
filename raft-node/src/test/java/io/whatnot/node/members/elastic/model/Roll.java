package io.whatnot.node.members.elastic.model;

/**
 * What a taker concludes from the answers of the members that it has reached.
 *
 * @param reached not empty
 */
record Roll(Design design, World world, int reached) {
    /** The members that may be the heir. */
    int heirs() {
        if (!design.has(Rule.NEWEST_HEIR)) {
            return reached;
        }
        return newestOf(
                hasAllVoters() && design.has(Rule.HEIR_IS_A_VOTER)
                        ? newest().log.voters().all()
                        : reached);
    }

    /** A member with the newest generation, last term and last index. */
    Member newest() {
        return world.member(Ids.in(newestOf(reached))[0]);
    }

    int newestOf(int members) {
        int newest = members;
        for (int id : Ids.in(members)) {
            Member member = world.member(id);
            for (int other : Ids.in(members)) {
                int ahead = world.member(other).generation.number() - member.generation.number();
                if (ahead > 0 || (ahead == 0 && world.member(other).log.isNewerThan(member.log))) {
                    newest &= ~Ids.only(id);
                }
            }
        }
        return newest;
    }

    /** Whether all voters of the newest log are here. */
    boolean hasAllVoters() {
        int voters = newest().log.voters().all();
        return voters != 0 && (voters & ~ofNewestGeneration()) == 0;
    }

    /** Whether each majority of the record's generation has a member here. */
    boolean isLossless() {
        Member newest = newest();
        Voters voters = newest.log.voters();
        int others = ~(design.has(Rule.LOSSLESS_COUNTS_ONE_GENERATION) ? ofNewestGeneration() : reached);
        boolean isCurrent =
                newest.generation.number() == world.record.generation().number();
        boolean countsNew = !voters.isJoint() || design.has(Rule.LOSSLESS_COUNTS_NEW_VOTERS);
        return (isCurrent || !design.has(Rule.LOSSLESS_NEEDS_HEIR_OF_THE_GENERATION))
                && (voters.all() != 0 || !design.has(Rule.LOSSLESS_NEEDS_VOTERS))
                && !(countsNew && Voters.isMajority(others, voters.current()))
                && !(design.has(Rule.LOSSLESS_COUNTS_OLD_VOTERS) && Voters.isMajority(others, voters.old()));
    }

    private int ofNewestGeneration() {
        int generation = newest().generation.number();
        int members = 0;
        for (int id : Ids.in(reached)) {
            members |= world.member(id).generation.number() == generation ? Ids.only(id) : 0;
        }
        return members;
    }
}
