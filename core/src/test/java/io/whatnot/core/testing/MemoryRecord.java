package io.whatnot.core.testing;

import io.whatnot.core.platform.Platform.RecordStore;
import java.util.Optional;

/** The record of an elastic cluster whose instances share a JVM. */
public final class MemoryRecord implements RecordStore {
    private Optional<Version> record = Optional.empty();
    private int versions;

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
