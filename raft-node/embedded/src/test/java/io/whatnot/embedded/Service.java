package io.whatnot.embedded;

import io.whatnot.client.Peers;
import io.whatnot.core.testing.MemoryRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A platform in memory. It lists every instance that ever started, and proves no end. */
final class Service {
    private final Set<String> endpoints = ConcurrentHashMap.newKeySet();
    private final MemoryRecord record = new MemoryRecord();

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
                return Optional.of(record);
            }
        };
    }
}
