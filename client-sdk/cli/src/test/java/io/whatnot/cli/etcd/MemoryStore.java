package io.whatnot.cli.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** A store with etcd's limits, in which a test can act between two requests. */
final class MemoryStore implements Target {
    interface Hook {
        void run(int request) throws IOException;
    }

    final Map<Long, Long> ttls = new HashMap<>();
    final List<Key> written = new ArrayList<>();
    Hook beforePage = request -> {};
    Hook beforeWrite = request -> {};

    private final TreeMap<Key, Entry> keys = new TreeMap<>();
    private final Map<Long, List<Entry>> offered = new HashMap<>();
    private long revision = 1;
    private int pages;
    private int writes;

    void put(String key, String value, long lease) {
        put(Key.of(key), value.getBytes(UTF_8), lease);
    }

    void put(Key key, byte[] value, long lease) {
        keys.put(key, new Entry(key, ByteBuffer.wrap(value), lease, ++revision));
    }

    void delete(String key) {
        keys.remove(Key.of(key));
        revision++;
    }

    void expire(long lease) {
        ttls.remove(lease);
        keys.values().removeIf(entry -> entry.lease() == lease);
        revision++;
    }

    void compact() {
        offered.clear();
    }

    /** Without revisions. */
    List<Entry> contents() {
        return keys.values().stream()
                .map(entry -> new Entry(entry.key(), entry.value(), entry.lease(), 0))
                .toList();
    }

    @Override
    public long revision(KeyRange range) {
        offered.put(revision, List.copyOf(keys.values()));
        return revision;
    }

    @Override
    public Optional<Page> page(KeyRange range, long at, int limit) throws IOException {
        beforePage.run(++pages);
        List<Entry> all = at == NOW ? List.copyOf(keys.values()) : offered.get(at);
        if (all == null) {
            throw new Refusal(Refusal.COMPACTED);
        }
        List<Entry> found =
                all.stream().filter(entry -> range.contains(entry.key())).toList();
        List<Entry> page = found.subList(0, Math.min(limit, found.size()));
        return bytesOf(page) > Calls.ANSWER_BYTES_MAX
                ? Optional.empty()
                : Optional.of(new Page(page, found.size() > limit));
    }

    @Override
    public OptionalLong ttlSeconds(long lease) {
        Long ttl = ttls.get(lease);
        return ttl == null ? OptionalLong.empty() : OptionalLong.of(ttl);
    }

    @Override
    public void grant(long lease, long ttlSeconds) {
        ttls.putIfAbsent(lease, ttlSeconds);
    }

    @Override
    public void write(List<Entry> puts, List<Key> deletes) throws IOException {
        beforeWrite.run(++writes);
        assertThat(puts.size() + deletes.size()).isBetween(1, 128);
        if (bytesOf(puts) > 3 << 19) {
            throw new Refusal(Refusal.TOO_LARGE);
        }
        if (puts.stream().anyMatch(entry -> entry.hasLease() && !ttls.containsKey(entry.lease()))) {
            throw new Refusal(Refusal.NO_SUCH_LEASE);
        }
        revision++;
        deletes.forEach(keys::remove);
        for (Entry entry : puts) {
            keys.put(entry.key(), new Entry(entry.key(), entry.value(), entry.lease(), revision));
            written.add(entry.key());
        }
    }

    private static long bytesOf(List<Entry> entries) {
        return entries.stream().mapToLong(Entry::bytes).sum();
    }
}
