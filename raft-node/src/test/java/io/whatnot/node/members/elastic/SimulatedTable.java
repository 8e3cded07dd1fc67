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
    int newSecrets;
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

    void empty() {
        rows.clear();
        store.set(null);
    }
}
