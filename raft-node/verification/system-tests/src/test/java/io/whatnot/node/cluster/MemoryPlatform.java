package io.whatnot.node.cluster;

import io.whatnot.client.Peers;
import io.whatnot.core.platform.Platform;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** A platform in this process: a list of endpoints and a record. It proves no deaths, unless a test says so. */
final class MemoryPlatform implements Platform.RecordStore {
    final List<String> endpoints = new CopyOnWriteArrayList<>();
    volatile boolean provesAllDeaths;
    volatile Optional<Duration> trustedAfter = Optional.empty();
    private Optional<Version> record = Optional.empty();
    private int writes;

    /** Lists an instance, and returns its view of this platform. */
    Peers add(String endpoint) {
        return add(endpoint, Optional.of(this));
    }

    /** The same for an instance that has only the list, as with DNS. */
    Peers addWithoutRecord(String endpoint) {
        return add(endpoint, Optional.empty());
    }

    private Peers add(String endpoint, Optional<Platform.RecordStore> store) {
        endpoints.add(endpoint);
        return new Peers() {
            @Override
            public String service() {
                return "the instances of the test";
            }

            @Override
            public String ownEndpoint() {
                return endpoint;
            }

            @Override
            public List<String> endpoints() {
                return List.copyOf(endpoints);
            }

            @Override
            public Optional<Duration> trustedAfter() {
                return trustedAfter;
            }

            @Override
            public Fate fateOf(Identity process) {
                return provesAllDeaths
                        ? Fate.ended("the test says so")
                        : Fate.unknown("this platform proves no deaths");
            }

            @Override
            public Optional<RecordStore> recordOf(String cluster) {
                return store;
            }
        };
    }

    @Override
    public synchronized Optional<Version> read() {
        return record;
    }

    @Override
    public boolean create(String text) {
        return write(Optional.empty(), text);
    }

    @Override
    public boolean replace(Version read, String text) {
        return write(Optional.of(read), text);
    }

    private synchronized boolean write(Optional<Version> expected, String text) {
        boolean isExpected = record.equals(expected);
        if (isExpected) {
            record = Optional.of(new Version(text, "v" + ++writes));
        }
        return isExpected;
    }
}
