package io.whatnot.spring.cache;

import io.whatnot.cache.internal.Reason;
import io.whatnot.cache.internal.SourceAge;

/** The reasons against storing that only Spring's caches have. */
public enum SpringReason implements Reason {
    OPEN_SESSION(
            true,
            "a JPA or Hibernate session of unknown age was open, and may have had old entities. In a web application, put io.whatnot.spring.RequestStartFilter before the filter that opens the session. Elsewhere, let each transaction have its own session"),
    NO_TRANSACTION(
            true,
            "it was loaded under the propagation SUPPORTS or NOT_SUPPORTED, whose session may be of any age. Use REQUIRED with readOnly, or no @Transactional"),
    UNKNOWN_TRANSACTION(
            true,
            "the cache has not seen its transaction begin. Let the transaction manager and the CoherentCacheManager be beans of one context"),
    NESTED_TRANSACTION(
            true,
            "its transaction ran inside one of another manager, whose uncommitted changes it may show. Call the cached method outside of one of them"),
    REACTIVE_TRANSACTION(
            true, "the age of a reactive transaction is not known. Call the cached method outside of the transaction"),
    OTHER_SPELLING(
            true,
            "its list of tables spells its name differently, and no annotation has that name, so other instances would not evict it. Put its exact name into the brackets of whatnot.cache.caches[NAME].tables"),
    UNSAVED_CHANGES(
            true,
            "its session had changed entities that no transaction would save, or too many entities to check that. Detach an entity before you change it for display"),
    OTHER_SCOPE(false, "its future or Mono was completed in another transaction or session"),
    STARTING(false, "the cache's tables had not been looked up yet"),
    MISSING_TABLE(
            true,
            "no database that this instance has reached so far has all of its tables. If that lasts, correct the names in its list"),

    // The log has the first case of these.
    NOT_COPIED(false, "its value can be changed, but not copied"),
    PUT_BY_HAND(false, "put only evicts, unless the cache has the option cache-aside"),
    UNLISTED_TABLE(false, "its loader has read a table that the cache does not list"),
    UNLISTED_CACHE(false, "its loader has read another cache, whose tables this one does not list");

    private final boolean isAvoidable;
    private final String text;

    SpringReason(boolean isAvoidable, String text) {
        this.isAvoidable = isAvoidable;
        this.text = text;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public boolean isAvoidable() {
        return isAvoidable;
    }

    public SourceAge asAge() {
        return new SourceAge.Unknown(this);
    }

    /** That of a persistence context which stays open for the thread's web request. */
    static SourceAge ageOfRequest() {
        Long nanos = RequestStart.nanos();
        return nanos == null ? OPEN_SESSION.asAge() : new SourceAge.Since(nanos);
    }
}
