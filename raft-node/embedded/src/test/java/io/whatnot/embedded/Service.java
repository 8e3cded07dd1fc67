package io.whatnot.embedded;

import io.whatnot.client.Peers;
import io.whatnot.core.platform.Platform.RecordStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A platform in memory. It lists every instance that ever started, and proves no end. */
final class Service implements RecordStore {
    private final Set<String> endpoints = ConcurrentHashMap.newKeySet();
    private Optional<Version> record = Optional.empty();
    private int versions;

    Peers instanceAt(String endpoint) {
        return new Peers() {
            @Override
            public String service() {
                return "the instances of a test";
            }

            @Override
            public String ownEndpoint() {
                endpoints.add(endpoint);
                return endpoint;
            }

            @Override
            public List<String> endpoints() {
                return List.copyOf(endpoints);
            }

            @Override
            public Optional<RecordStore> recordOf(String cluster) {
                return Optional.of(Service.this);
            }
        };
    }

    @Override
    public synchronized Optional<Version> read() {
        return record;
    }

    @Override
    public synchronized boolean create(String text) {
        return record.isEmpty() && write(text);
    }

    @Override
    public synchronized boolean replace(Version read, String text) {
        return record.equals(Optional.of(read)) && write(text);
    }

    private boolean write(String text) {
        record = Optional.of(new Version(text, Integer.toString(++versions)));
        return true;
    }
}
