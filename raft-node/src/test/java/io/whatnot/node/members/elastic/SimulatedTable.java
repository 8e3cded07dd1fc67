package io.whatnot.node.members.elastic;

import io.whatnot.core.embedded.Directory;
import java.util.Map;
import java.util.TreeMap;

/** The rows of one database. */
final class SimulatedTable {
    record Row(long nonce, Directory.Entry entry) {}

    final Map<String, Row> rows = new TreeMap<>();
    final SimulatedStore store;
    long writes;
    String incarnation = "first";

    SimulatedTable(SimulatedStore store) {
        this.store = store;
    }

    SimulatedTable copy(World world) {
        SimulatedTable copy = new SimulatedTable(new SimulatedStore(world));
        copy.rows.putAll(rows);
        copy.writes = writes;
        copy.store.set(store.record().text());
        return copy;
    }

    /** A standby is promoted that has the record only up to this {@link SimulatedStore#version}, and no instance. */
    void failOver(long version) {
        rows.clear();
        store.goBackTo(version);
        incarnation += "'";
    }

    void empty() {
        rows.clear();
        store.set(null);
    }
}
