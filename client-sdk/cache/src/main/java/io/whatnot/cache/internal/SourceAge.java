package io.whatnot.cache.internal;

/** How old the data can be that a transaction or a session reads. */
public sealed interface SourceAge {
    static SourceAge now() {
        return new Since(System.nanoTime());
    }

    /** It has read nothing before this {@link System#nanoTime}. */
    record Since(long nanos) implements SourceAge {}

    /** Its loads are never stored. */
    record Unknown(Reason why) implements SourceAge {}
}
