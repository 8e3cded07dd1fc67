package io.whatnot.node.members.elastic.model;

/** The events of which {@link Bounds} limits the number. */
enum Budget {
    ELECTIONS,
    REQUESTS,
    /** Promotions and removals of voters. */
    CHANGES,
    /** Without this, a member also ends unnoticed: it takes no more steps, and a takeover has proof of its end. */
    CRASHES,
    /** A leader tells a member to drop its data. */
    ORDERS,
    /** A write to the record times out. It may take effect at any later time. */
    TIMEOUTS,
    /** A client begins to count on a long ttl. */
    LONG_TTLS,
    /** Includes the founding. */
    TAKEOVERS,
    /** A member is sealed by a taker that has read an old version, or that dies before it writes. */
    STRAY_SEALS,
    CLEAN_ENDS,
    /** A leader sends entries that count as committed when they arrive. That may be at any later time, and no answer returns. */
    EARLY_COMMITS
}
