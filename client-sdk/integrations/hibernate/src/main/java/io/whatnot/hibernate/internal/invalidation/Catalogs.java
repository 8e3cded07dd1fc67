package io.whatnot.hibernate.internal.invalidation;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.whatnot.hibernate.internal.cluster.Changes;
import io.whatnot.hibernate.internal.cluster.Hashes;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/** The {@link Catalog} of each database that is written. It is read again after a while, because another instance may have migrated. */
final class Catalogs {
    private static final Duration AGE_MAX = Duration.ofMinutes(1);
    private static final int DATABASES_MAX = 1_000;

    /** What needs a catalog. */
    interface Question {
        void ask(Catalog catalog) throws SQLException;
    }

    private final Cache<String, Catalog> byUrl = Caffeine.newBuilder()
            .maximumSize(DATABASES_MAX)
            .executor(Runnable::run)
            .build();

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** If the database does not answer, the write counts as one of everything. */
    void ask(Connection connection, Changes changes, Question question) {
        try {
            String url = String.valueOf(connection.getMetaData().getURL());
            Catalog catalog = byUrl.getIfPresent(url);
            if (catalog == null || catalog.claimRenewal(AGE_MAX)) {
                catalog = new Catalog(connection);
                byUrl.put(url, catalog);
            }
            question.ask(catalog);
        } catch (SQLException | RuntimeException e) {
            changes.addGroup(Hashes.EVERYTHING);
            if (!hasWarned.getAndSet(true)) {
                LoggerFactory.getLogger("io.whatnot.hibernate")
                        .warn(
                                "A write has emptied the second-level cache, because the foreign keys of its table could not be looked up. Further such writes are not logged. The reason: {}",
                                e.toString());
            }
        }
    }

    void forget() {
        byUrl.invalidateAll();
    }
}
