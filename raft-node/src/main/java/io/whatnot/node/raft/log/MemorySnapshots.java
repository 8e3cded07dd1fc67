package io.whatnot.node.raft.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.SnapshotThrottle;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.whatnot.core.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots of a log in memory. They use no file, so neither a full disk nor a lack of file descriptors affects them.
 *
 * <p>A snapshot has two purposes: it replaces the start of the log after a restart, and for a member that has fallen
 * behind. A log in memory does not survive a restart, so only the second one is left. The state is immutable, and the
 * latest one serves that purpose as well as an older one. So taking a snapshot only records its position, which lets JRaft
 * shorten the log. When a member needs a snapshot, it gets the current state: an {@link OutgoingSnapshot} encodes it while
 * the member's {@link IncomingSnapshot} decodes it. The protocol is that of JRaft's files, so the other side may have its
 * log on disk.
 */
public final class MemorySnapshots implements Snapshots {
    private static final Logger LOG = LoggerFactory.getLogger(MemorySnapshots.class);

    /** A state up to this size may stay in the heap for as long as a member takes to fetch it. */
    private static final long SMALL_BYTES = 8 << 20;

    /** The state after an entry. */
    private record Position(long index, long term, State state) {}

    private final LogStorage log;

    /** The last snapshot that was taken or received. The log has all later entries. */
    private @Nullable SnapshotMeta latest;

    /** The newest state whose entry is in the log, or is that of the latest snapshot. */
    private @Nullable Position current;

    private final List<OutgoingSnapshot> outgoing = new ArrayList<>();

    public MemorySnapshots(LogStorage log) {
        this.log = log;
    }

    /** The position and the members of the last snapshot that was taken or loaded; null if there is none. */
    public synchronized @Nullable SnapshotMeta latest() {
        return latest;
    }

    /** Followers can commit an entry before the leader's own log has it. A later call then moves the position. */
    @Override
    public void applied(long index, long term, State state) {
        LogEntry entry = log.getEntry(index);
        if (entry != null && entry.getId().getTerm() == term) {
            advanceTo(new Position(index, term, state));
        }
    }

    private synchronized void advanceTo(Position next) {
        if (current == null || next.index > current.index) {
            current = next;
        }
    }

    @Override
    public void save(State state, SnapshotMeta meta, SnapshotWriter writer, BooleanSupplier maySleep) {
        for (OutgoingSnapshot outdated : begin(meta, state)) {
            LOG.warn(
                    "A member has not fetched its snapshot before this node shortened its log, and gets a newer one. If"
                            + " this repeats, don't stop other nodes. Write less, or raise raft.snapshotBytes and"
                            + " raft.snapshotEntries.");
            outdated.close();
        }
    }

    @Override
    public State load(SnapshotReader reader, int levelMax) {
        State state = ((MemorySnapshotReader) reader).state();
        begin(reader.load(), state).forEach(OutgoingSnapshot::close);
        return state;
    }

    /**
     * Makes this the latest snapshot. JRaft then drops the entries up to the previous one. Returns the large transfers that
     * are older: their members could not continue with the log, and each keeps an old state in the heap.
     */
    private synchronized List<OutgoingSnapshot> begin(SnapshotMeta meta, State state) {
        long previous = latest == null ? 0 : latest.getLastIncludedIndex();
        latest = meta;
        advanceTo(new Position(meta.getLastIncludedIndex(), meta.getLastIncludedTerm(), state));
        outgoing.removeIf(OutgoingSnapshot::isOver);
        return outgoing.stream()
                .filter(each -> each.load().getLastIncludedIndex() < previous && each.stateBytes() > SMALL_BYTES)
                .toList();
    }

    /** Returns a snapshot of the current state; null while the log is complete. */
    private synchronized @Nullable SnapshotReader open(Endpoint self) {
        if (latest == null) {
            return null;
        }
        Position position = Objects.requireNonNull(current);
        OutgoingSnapshot snapshot = new OutgoingSnapshot(metaOf(position, latest), position.state, self);
        outgoing.removeIf(OutgoingSnapshot::isOver);
        outgoing.add(snapshot);
        return snapshot;
    }

    /** The members at a position are those of the last configuration up to there. */
    private SnapshotMeta metaOf(Position position, SnapshotMeta before) {
        SnapshotMeta.Builder meta =
                before.toBuilder().setLastIncludedIndex(position.index).setLastIncludedTerm(position.term);
        for (long index = position.index; index > before.getLastIncludedIndex(); index--) {
            LogEntry entry = Objects.requireNonNull(log.getEntry(index));
            if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
                return meta.clearPeers()
                        .addAllPeers(SizedLogStorage.names(entry.getPeers()))
                        .clearOldPeers()
                        .addAllOldPeers(SizedLogStorage.names(entry.getOldPeers()))
                        .clearLearners()
                        .addAllLearners(SizedLogStorage.names(entry.getLearners()))
                        .clearOldLearners()
                        .addAllOldLearners(SizedLogStorage.names(entry.getOldLearners()))
                        .build();
            }
        }
        return meta.build();
    }

    /** Frees the state. Call it after JRaft has stopped for good. */
    public synchronized void drop() {
        outgoing.forEach(OutgoingSnapshot::close);
        outgoing.clear();
        latest = null;
        current = null;
    }

    @Override
    public SnapshotStorage storage(Endpoint self, RaftOptions options, int levelMax) {
        return new SnapshotStorage() {
            @Override
            public boolean init(Void unused) {
                return true;
            }

            @Override
            public void shutdown() {}

            @Override
            public SnapshotWriter create() {
                return new NoFiles();
            }

            @Override
            public @Nullable SnapshotReader open() {
                return MemorySnapshots.this.open(self);
            }

            @Override
            public SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions copying) {
                return new IncomingSnapshot(uri, copying.getRaftClientService(), levelMax);
            }

            @Override
            public SnapshotReader copyFrom(String uri, SnapshotCopierOptions copying) {
                throw new AssertionError("JRaft copies snapshots only by startToCopyFrom");
            }

            @Override
            public boolean setFilterBeforeCopyRemote() {
                return false;
            }

            @Override
            public void setSnapshotThrottle(SnapshotThrottle throttle) {}
        };
    }

    /** JRaft needs a writer for each snapshot. */
    private static final class NoFiles extends SnapshotWriter {
        @Override
        public boolean init(Void unused) {
            return true;
        }

        @Override
        public void shutdown() {}

        @Override
        public boolean saveMeta(SnapshotMeta meta) {
            return true;
        }

        @Override
        public boolean addFile(String name, Message meta) {
            return false;
        }

        @Override
        public boolean removeFile(String name) {
            return false;
        }

        @Override
        public String getPath() {
            return MemorySnapshotReader.PLACE;
        }

        @Override
        public Set<String> listFiles() {
            return Set.of();
        }

        @Override
        public @Nullable Message getFileMeta(String name) {
            return null;
        }

        @Override
        public void close() {}

        @Override
        public void close(boolean keepDataOnError) {}
    }
}
