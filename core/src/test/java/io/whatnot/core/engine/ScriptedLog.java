package io.whatnot.core.engine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.engine.base.RecordKeeper;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.protocol.log.V1Log;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A log that keeps what is appended until told what becomes of it. */
public final class ScriptedLog implements ReplicatedLog {
    /** An entry that was appended. */
    public record Appended(long term, ByteString bytes, Context context) {
        public long timeMillis() {
            return message().getTime();
        }

        public List<ByteString> requests() {
            return message().getRequestsList();
        }

        public List<String> texts() {
            return requests().stream().map(ByteString::toStringUtf8).toList();
        }

        private V1Log.Entry message() {
            try {
                return V1Log.Entry.parseFrom(bytes);
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        }
    }

    /** What was appended and has neither been applied nor failed. */
    public final Deque<Appended> underWay = new ArrayDeque<>();
    /** All that ever was appended. */
    public final List<Appended> all = new ArrayList<>();
    /** The ttl on the disk, once all writes have ended. */
    public long storedTtlMillis;
    /** Who asked for a read index and has no answer. */
    public final Deque<ReadIndexCallback> readers = new ArrayDeque<>();

    private final List<Long> notes = new ArrayList<>();
    private final Deque<Runnable> writing = new ArrayDeque<>();
    private boolean keepsNotes;
    /** If false, there are no other nodes to ask for their levels. */
    public boolean holdsLevels;

    /** Who asked for the others' feature levels and has no answer. */
    public final Deque<Consumer<List<NodeLevel>>> askers = new ArrayDeque<>();

    public boolean hasRoom = true;
    public boolean network;
    public long clusterId;
    public Memory memory = Memory.UNKNOWN;
    boolean closed;
    private @Nullable Listener listener;
    private long index;

    @Override
    public long clusterId() {
        return clusterId;
    }

    /** Set for the log of an elastic cluster. */
    public @Nullable RecordKeeper keeper;

    @Override
    public @Nullable RecordKeeper recordKeeper() {
        return keeper;
    }

    @Override
    public void start(Listener listener) {
        this.listener = listener;
    }

    public Listener listener() {
        return Objects.requireNonNull(listener);
    }

    /** What was asked of the members, in order; each is answered at once. */
    final List<MemberChange> changes = new ArrayList<>();

    MemberOutcome changed = MemberOutcome.DONE;

    @Override
    public void changeMembers(MemberChange change, Consumer<MemberOutcome> told) {
        changes.add(change);
        told.accept(changed);
    }

    @Override
    public void append(long term, byte[] entry, Context context) {
        Appended appended = new Appended(term, ByteString.copyFrom(entry), context);
        underWay.add(appended);
        all.add(appended);
    }

    /** The oldest entry that is under way is committed. */
    public void commit() {
        Appended next = underWay.remove();
        listener().applied(++index, next.bytes, next.context);
    }

    public void commitAll() {
        while (!underWay.isEmpty()) {
            commit();
        }
    }

    /** An entry of another leader's is committed. */
    public void apply(byte[] entry) {
        listener().applied(++index, ByteString.copyFrom(entry), null);
    }

    /** Nobody knows what becomes of what is under way. */
    public void failAll() {
        List<Appended> failing = new ArrayList<>(underWay);
        underWay.clear();
        failing.forEach(each -> each.context.failed());
    }

    @Override
    public Memory memory() {
        return memory;
    }

    @Override
    public boolean usesNetwork() {
        return network;
    }

    @Override
    public void readIndex(ReadIndexCallback callback) {
        readers.add(callback);
    }

    /** The oldest question for the read index is answered. */
    public void caughtUp() {
        readers.remove().caughtUp();
    }

    @Override
    public void askLevels(Consumer<List<NodeLevel>> told) {
        if (holdsLevels) {
            askers.add(told);
        } else {
            told.accept(List.of());
        }
    }

    /** What the other voters answer when they are asked for their users. */
    public List<StoredUsers> users = List.of();

    @Override
    public void askUsers(Consumer<List<StoredUsers>> told) {
        told.accept(users);
    }

    @Override
    public long storedTtlMillis() {
        return storedTtlMillis;
    }

    @Override
    public void lowerStoredTtl(long millis, Runnable then) {
        storedTtlMillis = Math.min(storedTtlMillis, millis);
        then.run();
    }

    @Override
    public void raiseStoredTtl(long millis, Runnable then) {
        storedTtlMillis = Math.max(storedTtlMillis, millis);
        if (keepsNotes) {
            notes.add(millis);
            writing.add(then);
        } else {
            then.run();
        }
    }

    /** From now on ttls are written down only when told. */
    public void keepsNotes() {
        keepsNotes = true;
    }

    /** What it was to write down. */
    public List<Long> notes() {
        return notes;
    }

    /** All of it is written. */
    public void written() {
        while (!writing.isEmpty()) {
            writing.remove().run();
        }
    }

    @Override
    public boolean hasRoom() {
        return hasRoom;
    }

    @Override
    public void close() {
        closed = true;
    }
}
