package io.whatnot.spring.tables;

import java.sql.SQLException;
import javax.sql.DataSource;

/** The proxy that {@link DataSourceWrapper} has put in the place of a bean. This class needs no optional library. */
public interface WrappedDataSource {
    /** Spring's proxies return themselves in place of their target, unless it is inside another object. */
    record Original(DataSource source) {}

    Original whatnotOriginal();

    /** Returns the data source itself if it is no such proxy. */
    static DataSource original(DataSource source) {
        return source instanceof WrappedDataSource wrapped
                ? wrapped.whatnotOriginal().source()
                : source;
    }

    /** The same, also for a proxy behind other wrappers. */
    static DataSource innermostOriginal(DataSource source) {
        try {
            return source.isWrapperFor(WrappedDataSource.class)
                    ? innermostOriginal(source.unwrap(WrappedDataSource.class)
                            .whatnotOriginal()
                            .source())
                    : source;
        } catch (SQLException | RuntimeException | AbstractMethodError hidden) {
            return source;
        }
    }
}
