package io.whatnot.cache.internal;

import java.sql.Connection;
import java.util.Set;

/** A second-level cache, as the wrapper of a data source sees it. It must hear of the statements that its own library has not sent. */
public interface SecondLevelCache {
    /** Whether this thread is preparing a statement that the cache knows of already. */
    boolean isPreparingOwnStatement();

    /** The groups of entries that a statement outdates. It may ask the connection for its catalog. */
    Set<Long> groupsOf(String sql, Connection connection);

    /** The group of all entries. */
    long everything();

    /** For the writes of one transaction, or of one statement outside of any. */
    Writes begin();

    /** For any thread. */
    interface Writes {
        /** Hides a group in this process, until the {@link #end}. It needs no cluster. */
        void add(long group);

        /** Hides its groups in all processes, and waits for that. If it throws, the commit should not happen. */
        void beforeCommit();

        /**
         * The database has committed them, or may have. It may come several times.
         *
         * @param waits whether it waits for the other processes, and throws if it can't reach them
         */
        void afterCommit(boolean waits);

        /** The database may commit them at any later time, as after a time-out. */
        void mayCommitLater();

        void end();
    }
}
