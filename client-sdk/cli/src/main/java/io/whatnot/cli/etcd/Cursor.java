package io.whatnot.cli.etcd;

import io.whatnot.core.model.KeyRange;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of a range in byte order, one page at a time. etcd limits a page only by its number of keys, so the
 * cursor chooses each limit by the size of the previous page.
 */
final class Cursor {
    private static final int PAGE_BYTES_WANTED = 2 << 20;
    private static final int FIRST_LIMIT = 8;
    private static final int LIMIT_MAX = 1000;

    private final Source store;
    private final long revision;
    private final Deque<Entry> page = new ArrayDeque<>();
    private @Nullable KeyRange unread;
    private int limit = FIRST_LIMIT;

    Cursor(Source store, KeyRange range, long revision) {
        this.store = store;
        this.unread = range;
        this.revision = revision;
    }

    /** The next key; null at the end. */
    @Nullable
    Entry next() throws IOException {
        while (page.isEmpty() && unread != null) {
            read(unread);
        }
        return page.poll();
    }

    private void read(KeyRange range) throws IOException {
        Optional<Source.Page> answer = store.page(range, revision, limit);
        if (answer.isEmpty()) {
            if (limit == 1) {
                throw new IOException(
                        "the first of " + range + " is too large to read. Delete it, or leave it out with --prefix");
            }
            limit = Math.max(1, limit / FIRST_LIMIT);
            return;
        }
        page.addAll(answer.get().entries());
        if (page.isEmpty() || !answer.get().hasMore()) {
            unread = null;
            return;
        }
        unread = new KeyRange(page.getLast().key().next(), range.until());
        long bytes = page.stream().mapToLong(Entry::bytes).sum();
        long fitting = (long) PAGE_BYTES_WANTED * page.size() / bytes;
        limit = (int) Math.max(1, Math.min(fitting, Math.min(2L * limit, LIMIT_MAX)));
    }
}
