package io.whatnot.core.engine.keys;

import io.whatnot.core.engine.ManualExecutor;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.Machine;
import io.whatnot.core.wire.Peer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A hub with its state machine, whose namespace has revision 1. The hub's thread runs only when it is told to. */
final class WatchedKeys {
    static final String NAMESPACE = "etcd";
    static final long ELECTION_MILLIS = 500;

    final Machine machine = new Machine().found(FeatureLevel.NEWEST);
    final VirtualScheduler clock = new VirtualScheduler();
    final ManualExecutor thread = new ManualExecutor();
    final ToldRevision told = new ToldRevision();
    final KeyWatchHub hub;
    Result.@Nullable Refused obstacle;
    private long connections;

    WatchedKeys() {
        this(256 << 20);
    }

    WatchedKeys(long bytesMax) {
        hub = new KeyWatchHub(
                NAMESPACE, machine::state, told, () -> obstacle, clock, thread, ELECTION_MILLIS, bytesMax);
        reportEntries();
        apply(new KeyCommand.Create(NAMESPACE));
    }

    private void reportEntries() {
        machine.observe(applied -> hub.applied(machine.state(), applied));
    }

    /** Applies one entry, and returns the revision after it. */
    long apply(Command... commands) {
        machine.together(Arrays.stream(commands)
                .map(command -> new Request(0, 0, 0, List.of(), "", command))
                .toArray(Request[]::new));
        return machine.revision();
    }

    /** The hub learns of these entries only by a snapshot. */
    void bySnapshot(Runnable entries) {
        machine.observe(applied -> {});
        entries.run();
        reportEntries();
        hub.restored(machine.state());
    }

    static KeyCommand put(String key) {
        return put(key, 1);
    }

    static KeyCommand put(String key, int valueBytes) {
        return write(putting(key, valueBytes));
    }

    static KeyOperation putting(String key, int valueBytes) {
        return KeyOperation.Put.of(Key.of(key), Value.of("v".repeat(valueBytes)), 0);
    }

    static KeyCommand delete(KeyRange range) {
        return write(new KeyOperation.Delete(range, false));
    }

    static KeyCommand together(KeyOperation... operations) {
        return write(new KeyOperation.Branch(List.of(), List.of(operations), List.of()));
    }

    static KeyCommand write(KeyOperation operation) {
        return new KeyCommand.Write(NAMESPACE, "root", operation);
    }

    static KeyCommand compact(long revision) {
        return new KeyCommand.Compact(NAMESPACE, "root", revision);
    }

    static KeyRange key(String key) {
        return KeyRange.of(Key.of(key));
    }

    static KeyRange prefix(String prefix) {
        return KeyRange.withPrefix(Key.of(prefix));
    }

    RecordingSink open() {
        return open(Peer.HERE, false);
    }

    RecordingSink open(Peer peer, boolean needsLeader) {
        return new RecordingSink(sink -> hub.open(new KeyCaller(peer, ++connections, needsLeader), sink), thread);
    }

    /** Opens a stream with one watch from now on, whose creation has been read. */
    RecordingSink watching(KeyRange range) {
        RecordingSink client = open();
        client.stream.create(KeyWatchRequest.of(range, 0));
        client.read();
        return client;
    }

    void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 50) {
            thread.runAll();
            clock.pass(50);
        }
        thread.runAll();
    }
}
