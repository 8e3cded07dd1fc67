package io.whatnot.core.model;

/** What an event reports. */
public enum Change {
    /** The element was registered. */
    ADDED,
    /** A registered element got a value. */
    EDITED,
    /** The element was deleted. */
    DELETED,
    /** The element was removed by a policy because it was idle. */
    PRUNED,
    /** A lease was granted; the event contains its token. */
    LOCKED,
    /** A lease ended. */
    UNLOCKED,
    /** Slots of a semaphore pool were claimed. */
    CLAIMED,
    /** A claim ended. */
    RELEASED,
    /**
     * The watch has missed events, so read again what you need. The SDK makes this event for a listener that would not learn of the gap
     * otherwise, such as a lambda. It has the watched path, no value, and passes every filter.
     */
    GAP
}
