package io.whatnot.compare.hibernate;

/** A second-level cache, and its column in the table. */
enum Provider {
    NONE("no cache"),
    INFINISPAN("Infinispan"),
    RELEASE("the last release"),
    WHATNOT("Whatnot");

    /** The entries of each region in each instance. The rows of both workloads fit in. */
    static final int REGION_SIZE = 10_000;

    final String title;

    Provider(String title) {
        this.title = title;
    }
}
