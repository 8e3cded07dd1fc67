package io.whatnot.node.members.elastic.seat;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import io.whatnot.node.raft.log.MemoryLogStorage;
import io.whatnot.node.raft.log.SizedLogStorage;
import io.whatnot.node.raft.log.Voters;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** A log in memory that outlives its JRaft node, and knows its end and its latest configuration. */
final class KeptLog extends MemoryLogStorage {
    private static final Voters NONE = new Voters(0, 0, List.of(), List.of());

    private final Runnable configurationChanged;
    /** By index: the configurations in the log, and the last one before it. */
    private final NavigableMap<Long, Voters> configurations = new ConcurrentSkipListMap<>();
    /** The position and configuration of the last snapshot that came from a leader. */
    private volatile Voters snapshot = NONE;

    KeptLog(Runnable configurationChanged) {
        super(configuration -> true);
        this.configurationChanged = configurationChanged;
    }

    /** The latest configuration in the log or the snapshot, committed or not. */
    Voters configuration() {
        Map.Entry<Long, Voters> last = configurations.lastEntry();
        Voters ofSnapshot = snapshot;
        return last == null || last.getKey() <= ofSnapshot.index() ? ofSnapshot : last.getValue();
    }

    /** The last entry in the log or the snapshot. */
    LogId end() {
        LogEntry last = getEntry(getLastLogIndex());
        Voters ofSnapshot = snapshot;
        return last == null || last.getId().getIndex() < ofSnapshot.index()
                ? new LogId(ofSnapshot.index(), ofSnapshot.term())
                : last.getId();
    }

    void noteSnapshot(Voters ofSnapshot) {
        snapshot = ofSnapshot;
        configurationChanged.run();
    }

    /** Drops the entries unless they continue this snapshot. JRaft does so itself, but may have stopped just before. */
    void alignWith(Voters ofSnapshot) {
        LogEntry same = getEntry(ofSnapshot.index());
        boolean continues = same == null
                ? getFirstLogIndex() == ofSnapshot.index() + 1
                : same.getId().getTerm() == ofSnapshot.term();
        if (!continues) {
            reset(ofSnapshot.index() + 1);
        }
        noteSnapshot(ofSnapshot);
    }

    /** Appends a configuration with one voter. Call while JRaft does not run. */
    void appendSoleVoter(PeerId voter, long term) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
        entry.setId(new LogId(end().getIndex() + 1, term));
        entry.setPeers(List.of(voter));
        appendEntry(entry);
    }

    // ---- used by JRaft

    /** JRaft starts with an empty log, or with one that {@link #appendSoleVoter} has ended. */
    @Override
    public boolean init(LogStorageOptions options) {
        LogEntry last = getEntry(getLastLogIndex());
        if (last != null) {
            options.getConfigurationManager()
                    .add(new ConfigurationEntry(
                            last.getId().copy(), new Configuration(last.getPeers()), new Configuration()));
        }
        return true;
    }

    /** Keeps the entries. */
    @Override
    public void shutdown() {}

    /** Frees the entries. A closed engine may stay reachable, and this log with it. */
    void drop() {
        super.shutdown();
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        int appended = super.appendEntries(entries);
        for (LogEntry entry : entries) {
            if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
                configurations.put(entry.getId().getIndex(), SizedLogStorage.voters(entry));
                configurationChanged.run();
            }
        }
        return appended;
    }

    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        Long lastBefore = configurations.lowerKey(firstIndexKept);
        if (lastBefore != null) {
            configurations.headMap(lastBefore).clear();
        }
        return super.truncatePrefix(firstIndexKept);
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        configurations.tailMap(lastIndexKept, false).clear();
        configurationChanged.run();
        return super.truncateSuffix(lastIndexKept);
    }

    @Override
    public boolean reset(long nextLogIndex) {
        configurations.clear();
        configurationChanged.run();
        return super.reset(nextLogIndex);
    }
}
