package io.whatnot.hibernate.internal.admission;

import io.whatnot.cache.internal.Reason;

/** Why something is left to the database. Each text completes the sentence "It is not cached, because ...". */
public enum Refusal implements Reason {
    // ---- by the mapping
    UNKNOWN_MAPPING("it has a kind of mapping that the cache is not known to be right for"),
    LARGE_OBJECT("Hibernate can't copy a Blob or a Clob. Map it as byte[] or String"),
    NOT_SERIALIZABLE("Hibernate can't cache this value, which is not Serializable"),
    SHARED_VALUE("Hibernate does not copy this mutable value, so all sessions would share one object"),
    ARRAY("Hibernate can lose the elements of an array if it or its owner is cached. Map it as a List"),
    OWN_SQL(
            "its SQL asks for the time, calls a function that the cache does not know, or has a subquery. Only a @Formula may have one, whose tables are mapped or named in @Synchronize"),
    UNIQUE_KEY("it refers to a column other than the id"),
    BATCHED_REFERENCE(
            "Hibernate would put a proxy into an eager reference whose target is loaded in batches, and may be missing or of a subclass"),
    NEGATIVE_VERSION(
            "it refers to an entity whose version starts below 0, which Hibernate can take for unsaved while it loads it"),
    REFERENCE_IN_ID("its id has a reference, whose target a hit would load. Map that with @MapsId"),
    REFERENCE_TO_TENANT("all tenants share it, but it refers to the row of one"),
    UNCACHED_ELEMENTS(
            "its elements are not cached, so a hit would need a statement for each. Their class needs @Cache, and a mapping that is stored"),

    // ---- by the session
    FILTER("a filter applies to it, or may apply to its eager parts"),
    FILTERED_MERGE(
            "a merge or a refresh has loaded it, for which Hibernate 6 keeps the filters with applyToLoadByKey of the first such load"),
    FETCH_PLAN(
            "an entity graph or a fetch profile applies, which a hit would ignore. Load it without them to have it cached"),
    STATELESS("a stateless session would get no one-to-one from a hit"),
    HISTORY("the session reads the past"),

    // ---- by the origin of the load
    NATIVE_QUERY(
            "a native query has loaded it, which may return what a load by id would not. Load it by its id or by HQL to have it cached"),
    STREAM("a stream, a scroll or a stored procedure has loaded it"),
    OTHER_TENANT("it has a row of another tenant, which a load by id would not return"),
    HIDDEN_TARGET(
            "a query has loaded it, whose joins make a reference null if a filter, a restriction or a soft delete hides the target. A load by its id is cached"),
    PART_OF_COLLECTION("a query has fetched it, which may leave out elements. Let it load lazily to have it cached"),
    CHANGED_COLLECTION("the session has changed it"),
    EMPTY_SUBSELECT("a subselect leaves a collection empty if it no longer finds the owner"),

    // ---- by the query
    WRITING_QUERY("the query locks or writes rows"),
    CHANGING_QUERY("the query asks for the time, a random value or a sequence"),
    UNKNOWN_ARGUMENT("the cache can't compare an argument of the query"),
    UNKNOWN_RESULT("the cache can't copy a value of its result, or its layout is shallow"),

    // ---- by the connection
    PASSED_CONNECTION(
            "the application has passed a connection to the session, which may have a transaction of any age. Let Hibernate get its connections from the data source"),
    NO_AUTO_COMMIT(
            "it was loaded outside a transaction and without auto-commit. Use a transaction, or turn on auto-commit in the pool or by hibernate.connection.autocommit=true"),
    DIRTY_READS("its transaction has the isolation READ UNCOMMITTED. Use READ COMMITTED or higher"),
    OLD_SNAPSHOT(
            "its connection came without auto-commit and may have had an old snapshot. The next transaction on that connection will store its loads"),
    FAILED_TRANSACTION("a statement of its transaction has failed, or its connection has");

    private final String reason;

    Refusal(String reason) {
        this.reason = reason;
    }

    @Override
    public String text() {
        return reason;
    }

    /** The log has warned of each mapping at the start. */
    @Override
    public boolean isAvoidable() {
        return switch (this) {
            case FETCH_PLAN,
                    NATIVE_QUERY,
                    HIDDEN_TARGET,
                    PART_OF_COLLECTION,
                    PASSED_CONNECTION,
                    NO_AUTO_COMMIT,
                    DIRTY_READS -> true;
            default -> false;
        };
    }
}
