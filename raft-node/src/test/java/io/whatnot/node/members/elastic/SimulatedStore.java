package io.whatnot.node.members.elastic;

import io.whatnot.core.platform.Platform;
import io.whatnot.core.platform.Platform.RecordStore.Version;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A record whose reads may be stale, and whose writes may take effect late, without an answer. */
final class SimulatedStore {
    private final World world;
    private final List<Optional<Version>> history = new ArrayList<>(List.of(Optional.empty()));
    private final Set<Version> written = new HashSet<>();
    boolean isFlaky;

    SimulatedStore(World world) {
        this.world = world;
    }

    private Optional<Version> current() {
        return history.get(history.size() - 1);
    }

    long version() {
        return current().isEmpty() ? 0 : history.size();
    }

    ClusterRecord record() {
        try {
            return ClusterRecord.parse(current().orElseThrow().text());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether no instance has written this version. */
    boolean isLoaded(Version version) {
        return !written.contains(version);
    }

    /** Loses all writes since the record had that {@link #version}. */
    void goBackTo(long version) {
        history.add(history.get((int) Math.max(0, version - 1)));
    }

    void set(@Nullable String text) {
        history.add(Optional.ofNullable(text).map(some -> new Version(some, "v" + history.size())));
    }

    Platform.RecordStore seenBy(SimulatedInstance instance) {
        return new Platform.RecordStore() {
            @Override
            public Optional<Version> read() throws IOException {
                instance.requirePlatform();
                return flakes() ? history.get(Math.max(0, history.size() - 1 - world.random.nextInt(4))) : current();
            }

            @Override
            public boolean create(String text) throws IOException {
                instance.requirePlatform();
                return write(Optional.empty(), text);
            }

            @Override
            public boolean replace(Version read, String text) throws IOException {
                instance.requirePlatform();
                return write(Optional.of(read), text);
            }
        };
    }

    private boolean write(Optional<Version> expected, String text) throws IOException {
        if (flakes()) {
            world.clock.schedule(world.random.nextInt(3_000), () -> setIf(expected, text));
            throw new IOException("the answer is lost");
        }
        return setIf(expected, text);
    }

    private boolean setIf(Optional<Version> expected, String text) {
        boolean isExpected = current().equals(expected);
        if (isExpected) {
            set(text);
            written.add(current().orElseThrow());
        }
        return isExpected;
    }

    private boolean flakes() {
        return isFlaky && world.random.nextInt(3) == 0;
    }
}
