package io.whatnot.cache.internal;

/** The reasons against storing that all caches share. They pass by themselves, or have their own warning. */
public enum Obstacle implements Reason {
    NO_CLUSTER("the process did not hear from its cluster, or the cache had not started"),
    WRITTEN("the data was written after the load or its transaction began, or the cache has started since"),
    REPLICA_LAG("a replica may not have had the last write"),
    ROLLED_BACK("its transaction was rolled back"),
    TOO_MANY("its transaction has loaded more than it may keep"),
    ENDING_TRANSACTION("it was loaded during or after the commit of its transaction"),
    UNKNOWN_TENANT("the application seems to have tenants, and it is not known whose data the thread reads");

    private final String text;

    Obstacle(String text) {
        this.text = text;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public boolean isAvoidable() {
        return false;
    }
}
