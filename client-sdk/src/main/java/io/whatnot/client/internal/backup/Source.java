package io.whatnot.client.internal.backup;

import io.whatnot.client.Consistency;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Where a backup or an export reads its data. */
public interface Source {
    <R extends Result> R read(Query query, Class<R> type) throws InterruptedException;

    /** The current state of the cluster, which needs a leader. */
    static Source current(Requests requests) {
        return new Source() {
            @Override
            public <R extends Result> R read(Query query, Class<R> type) throws InterruptedException {
                boolean continuesView = query instanceof Query.List list && list.view() != 0;
                return Errors.await(
                        requests.read(query, continuesView ? Consistency.NODE : Consistency.LINEARIZABLE, type));
            }
        };
    }

    /**
     * Reads all pages of a list.
     *
     * @param after makes the query for the page after an item; after null for the first page
     */
    default <P extends Result, T> List<T> readAll(
            Function<@Nullable T, Query> after, Class<P> type, Function<P, List<T>> items, Predicate<P> hasMore)
            throws InterruptedException {
        List<T> all = new ArrayList<>();
        P page;
        do {
            page = read(after.apply(all.isEmpty() ? null : all.getLast()), type);
            all.addAll(items.apply(page));
        } while (hasMore.test(page));
        return all;
    }
}
