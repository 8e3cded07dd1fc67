package io.whatnot.node.members.elastic;

import com.google.common.collect.Maps;
import io.whatnot.core.embedded.Directory;
import io.whatnot.core.embedded.RestorableStore;
import io.whatnot.core.wire.CurrentSecret;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A platform with a list that the instances keep, and a record. */
record SimulatedDirectory(SimulatedInstance instance, SimulatedTable table) implements Directory {
    @Override
    public String service() {
        return instance.service();
    }

    @Override
    public String ownEndpoint() {
        return instance.endpoint;
    }

    /** It takes three statements in a database. */
    @Override
    public Listing enter(long nonce, boolean isOutsider) throws IOException {
        instance.requirePlatform();
        instance.requirePlatform();
        instance.requirePlatform();
        Entry entry = new Entry(++table.writes, 0, isOutsider);
        boolean wasMissing = table.rows.put(instance.endpoint, new SimulatedTable.Row(nonce, entry)) == null;
        return new Listing(new TreeMap<>(Maps.transformValues(table.rows, SimulatedTable.Row::entry)), wasMissing);
    }

    @Override
    public boolean hasNonce(String endpoint, long nonce) throws IOException {
        instance.requirePlatform();
        SimulatedTable.Row row = table.rows.get(endpoint);
        return row != null && row.nonce() == nonce;
    }

    @Override
    public Identity identify() {
        return instance.identify();
    }

    @Override
    public Fate fateOf(Identity process) {
        return instance.provenFateOf(process);
    }

    @Override
    public void remove(Collection<String> endpoints) throws IOException {
        instance.requirePlatform();
        table.rows.keySet().removeAll(endpoints);
    }

    @Override
    public Optional<RecordStore> recordOf(String cluster) {
        RecordStore rows = table.store.seenBy(instance);
        return Optional.of(new RestorableStore() {
            private String incarnation = "";

            @Override
            public Reading inspect() throws IOException {
                Version found = rows.read().orElse(null);
                incarnation = table.incarnation;
                String stamp = "# " + incarnation;
                boolean isIntact = found != null && found.text().endsWith(stamp) && !table.store.isLoaded(found);
                return new Reading(found, incarnation, isIntact, null);
            }

            @Override
            public boolean create(String text) throws IOException {
                return rows.create(text + "# " + incarnation);
            }

            @Override
            public boolean replace(Version read, String text) throws IOException {
                return rows.replace(read, text + "# " + incarnation);
            }
        });
    }

    @Override
    public Optional<Duration> fencedAfter() {
        return instance.fencedAfter();
    }

    @Override
    public @Nullable CurrentSecret secret() {
        return null;
    }
}
