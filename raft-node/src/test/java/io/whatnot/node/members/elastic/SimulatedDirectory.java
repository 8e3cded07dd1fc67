package io.whatnot.node.members.elastic;

import com.google.common.collect.Maps;
import io.whatnot.core.embedded.Directory;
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
        return new Listing(
                new TreeMap<>(Maps.transformValues(table.rows, SimulatedTable.Row::entry)),
                table.store.version(),
                wasMissing,
                table.incarnation);
    }

    @Override
    public boolean hasNonce(String endpoint, long nonce) throws IOException {
        instance.requirePlatform();
        SimulatedTable.Row row = table.rows.get(endpoint);
        return row != null && row.nonce() == nonce;
    }

    @Override
    public boolean alwaysAwaitsFence() {
        return instance.alwaysAwaitsFence;
    }

    @Override
    public void discardSecret() {
        table.newSecrets++;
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
        return Optional.of(table.store.seenBy(instance));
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
