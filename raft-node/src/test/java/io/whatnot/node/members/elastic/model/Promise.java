package io.whatnot.node.members.elastic.model;

/** What must hold in every state. {@link Promises} checks it. */
enum Promise {
    /** A term of a generation has at most one leader. */
    ONE_LEADER,
    /** Within a generation, no committed entry is lost. */
    NOTHING_LOST,
    /** A member that drops its data is no voter of the committed configuration. */
    VOTERS_KEEP_THEIR_DATA,
    /** If nobody crashes, the members that have not left can elect a leader, or take over with all voters. */
    CAN_GO_ON,
    /** Each running voter of the committed configuration is listed, and nothing is committed after a clean end. */
    VOTERS_ARE_LISTED,
    /** The record's term never shuts out the latest leader. */
    LEADER_CAN_WRITE,
    /** While a client counts on a long ttl, the record has it. */
    TTL_IS_KEPT,
    /** A generation commits nothing after the record has the next one. */
    ONE_GENERATION_COMMITS,
    /** A leader that can confirm its lead for a read has all committed entries, and no later generation has begun. */
    READS_ARE_CURRENT,
    /** A later generation serves a higher epoch, or the same epoch with all entries that an earlier one has served. */
    LOSS_HAS_HIGHER_EPOCH
}
