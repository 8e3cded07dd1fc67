package io.whatnot.hibernate.internal.admission;

/** The kind of statement whose rows a session is reading. */
public enum Origin {
    /** Hibernate's own statement for an entity or a collection. */
    LOADER,
    /** HQL or a criteria query. */
    QUERY,
    QUERY_WITH_GRAPH,
    NATIVE_QUERY,
    /** No statement is running that the cache has seen. A stream reads its rows later, and a procedure goes another way. */
    UNSEEN
}
