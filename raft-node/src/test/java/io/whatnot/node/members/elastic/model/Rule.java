package io.whatnot.node.members.elastic.model;

/** The rules that can be left out, one at a time, to see what they are for. */
enum Rule {
    // ---- members
    /** A member that has lost its memory never returns under its id. */
    NEW_ID,
    /** A leader does not begin to remove itself. */
    HAND_OVER_FIRST,
    /** Voters that all live, but can't elect a leader, take over. */
    TAKEOVER_WITHOUT_DEATHS,
    /** A leader tells a member to drop its data only after it has committed an entry of its term. */
    ORDER_ONLY_WHEN_SERVING,
    /** It does so only while no change of the voters is under way. */
    ORDER_ONLY_BETWEEN_CHANGES,
    /** In its term, it never promotes an id that it has told so. */
    ORDER_IS_FINAL,
    /** A member ignores the order of a lower term. */
    ORDER_HAS_TERM,
    /** A member ignores the order of an older generation, whatever its term. */
    ORDER_HAS_GENERATION,

    // ---- early commits

    /** A follower commits entries on their arrival only if there are at most three voters. */
    EARLY_NEEDS_A_MAJORITY,
    /** It must be one of them. */
    EARLY_ONLY_FOR_VOTERS,
    /** The leader has committed an entry of its term. */
    EARLY_ONLY_IN_OWN_TERM,
    /** No change of the voters is under way. */
    EARLY_ONLY_BETWEEN_CHANGES,
    /** A read waits for all entries that a follower may have committed. */
    READ_AWAITS_EARLY_COMMITS,
    /** A follower confirms its leader by asking it for a read only if it has no later term. */
    READ_HAS_THE_FOLLOWERS_TERM,

    // ---- the record
    /** A write replaces exactly the version that the writer has read. */
    COMPARE_AND_SET,
    /** Each write changes the text, because a store may ignore a write of the same text. */
    EACH_WRITE_DIFFERS,
    /** A leader lists a member before it promotes it. */
    LIST_BEFORE_PROMOTING,
    /** It does so by a write, even if it reads that the member is listed. */
    READ_IS_NO_PERMIT,
    /** That write must be of its present term. */
    PERMIT_ENDS_WITH_TERM,
    /** That write must be its latest, counting those that timed out. */
    PERMIT_ENDS_WITH_NEXT_WRITE,
    /** A leader writes only after it has committed an entry of its term. */
    WRITE_ONLY_WHEN_SERVING,
    /** A leader sets the list only while no change of the voters is under way. */
    WRITE_ONLY_BETWEEN_CHANGES,
    /** A leader does not replace a version with a higher term. */
    TERM_FENCE,
    /** A leader does not replace a version of another generation. */
    GENERATION_FENCE,
    /** A client counts on a long ttl only when the record has it. */
    TTL_BEFORE_GRANT,

    // ---- takeovers
    /** Each listed voter has answered or has ended, unless nothing is lost. */
    PROOF,
    /** The members that answer stop voting and acknowledging. */
    SEAL,
    /** A seal names the record's generation, and also stops an heir that has not begun it yet. */
    SEAL_BARS_THE_GENERATION,
    /** The heir has the newest log of the sealed members. */
    NEWEST_HEIR,
    /** If all voters are sealed, the heir is one of them. Without a record, the next takeover then meets it. */
    HEIR_IS_A_VOTER,
    /** Without a record, a takeover needs all voters, even if fewer meet each majority. */
    NO_RECORD_NEEDS_ALL_VOTERS,
    /** In a joint configuration, a read needs both majorities. JRaft by itself asks only the new voters. */
    READ_ASKS_BOTH_HALVES,
    /** Nothing is lost only if the heir's data is of the record's generation. */
    LOSSLESS_NEEDS_HEIR_OF_THE_GENERATION,
    /** Only sealed members with data of that generation count. */
    LOSSLESS_COUNTS_ONE_GENERATION,
    /** The heir must have a configuration. */
    LOSSLESS_NEEDS_VOTERS,
    /** The others must be no majority of the new voters. */
    LOSSLESS_COUNTS_NEW_VOTERS,
    /** In a joint configuration, they must be no majority of the old voters either. */
    LOSSLESS_COUNTS_OLD_VOTERS,
    /** The next epoch follows that of the record, not that of the heir's state. */
    EPOCH_FROM_THE_RECORD,
    /** An epoch that was never begun is still due after a takeover without loss. */
    EPOCH_STAYS_DUE,
    /** Clients see nothing of a generation before its epoch has begun. */
    EPOCH_BEFORE_SERVING,
    /** A takeover sets the record's term to 0. */
    TAKEOVER_RESETS_TERM,
    /** A takeover keeps the record's ttl. */
    TAKEOVER_KEEPS_TTL,

    // ---- the clean end
    /** The last voter seals itself before it empties the list. */
    END_SEALS,
    /** It must be the only voter in both halves of its configuration. */
    END_ONLY_ALONE,
    /** It empties only the list of its own generation. */
    END_HAS_GENERATION,
    /** It keeps the ttl while its state has sessions or recovers. */
    END_KEEPS_TTL_OF_HOLDERS,
    /** It keeps the ttl unless it serves. */
    END_KEEPS_TTL_UNLESS_SERVING
}
