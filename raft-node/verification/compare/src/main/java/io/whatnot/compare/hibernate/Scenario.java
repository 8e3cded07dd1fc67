package io.whatnot.compare.hibernate;

/** The transactions of a turn. */
enum Scenario {
    ITEMS("items, 12 threads, 1 % write", 12, 1),
    ITEMS_FEW_THREADS("items, 3 threads, 1 % write", 3, 1),
    ITEMS_UNCHANGED("items, 12 threads, none writes", 12, 0),
    CHANGE_ONE("items, 1 thread changes one entity", 1, 100),
    CHANGE_ALL("items, 1 thread changes 10,000", 1, 100),
    OWNERS("owners, 12 threads, 2 % write", 12, 2),

    /** These two have more writes, so that Java compiles their code too. */
    ITEMS_WARM_UP("items, warm-up, 10 % write", 12, 10),
    OWNERS_WARM_UP("owners, warm-up, 10 % write", 12, 10);

    final String title;
    final int threads;
    final int writePercent;

    Scenario(String title, int threads, int writePercent) {
        this.title = title;
        this.threads = threads;
        this.writePercent = writePercent;
    }

    boolean isWarmUp() {
        return this == ITEMS_WARM_UP || this == OWNERS_WARM_UP;
    }

    boolean hasOwners() {
        return this == OWNERS || this == OWNERS_WARM_UP;
    }
}
