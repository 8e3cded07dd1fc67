package io.whatnot.node.members.fixed.folder;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.log.SizedLogStorage;
import io.whatnot.node.raft.log.Voters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's log on disk, in RocksDB. An entry is synced before its append returns, and so before it is acknowledged. A
 * configuration is saved in the metadata before its entry is appended. Opening the log reads every entry once, and
 * refuses the whole log if an entry is missing or corrupt. A failed write stops the node.
 *
 * <p>Only the end of the last write may be missing, because the node has not acknowledged it.
 */
final class DiskLogStorage implements SizedLogStorage {
    private final Path folder;
    private final LogStorage rocks;
    private final Predicate<Voters> configurations;
    private final FatalError fatal;
    private final EntrySizes sizes = new EntrySizes();
    private final List<ConfigurationEntry> found = new ArrayList<>();
    private volatile long first;
    private volatile long last;
    private long lastTerm;
    private boolean open = true;

    private DiskLogStorage(Path folder, LogStorage rocks, Predicate<Voters> configurations, FatalError fatal) {
        this.folder = folder;
        this.rocks = rocks;
        this.configurations = configurations;
        this.fatal = fatal;
    }

    /**
     * Opens or creates a log.
     *
     * @param group the name of the log in JRaft's error messages
     * @param folder the log's folder
     * @param configurations saves a configuration, and returns whether that succeeded
     * @throws IOException if it can't be opened, or not all of it can be read
     */
    static DiskLogStorage open(String group, Path folder, Predicate<Voters> configurations, FatalError fatal)
            throws IOException {
        RocksOptions.register();
        RaftOptions synced = new RaftOptions();
        synced.setSync(true);
        LogStorage rocks = new RocksDBLogStorage(folder.toString(), synced);
        LogStorageOptions options = new LogStorageOptions();
        options.setGroupId(group);
        options.setConfigurationManager(new ConfigurationManager());
        options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        if (!rocks.init(options)) {
            throw new IOException("RocksDB can't open it; the log line before has the reason");
        }
        DiskLogStorage storage = new DiskLogStorage(folder, rocks, configurations, fatal);
        try {
            storage.readAll();
        } catch (IOException | RuntimeException e) {
            storage.shutdown();
            throw e;
        }
        return storage;
    }

    private void readAll() throws IOException {
        first = rocks.getFirstLogIndex();
        // Entries before the first index are deleted in the background, and may still exist.
        last = Math.max(rocks.getLastLogIndex(), first - 1);
        for (long index = first; index <= last; index++) {
            LogEntry entry = rocks.getEntry(index);
            if (entry == null
                    || entry.getId().getIndex() != index
                    || entry.getId().getTerm() < lastTerm) {
                throw new IOException("entry " + index + " of " + first + " to " + last + " is missing or damaged");
            }
            lastTerm = entry.getId().getTerm();
            sizes.append(index, SizedLogStorage.bytes(entry));
            if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
                found.add(configuration(entry));
            }
        }
    }

    private static ConfigurationEntry configuration(LogEntry entry) {
        Configuration old = new Configuration();
        if (entry.getOldPeers() != null) {
            old = new Configuration(entry.getOldPeers(), entry.getOldLearners());
        }
        return new ConfigurationEntry(
                new LogId(entry.getId().getIndex(), entry.getId().getTerm()),
                new Configuration(entry.getPeers(), entry.getLearners()),
                old);
    }

    /** The term of the last entry when the log was opened; 0 if the log was empty. */
    long lastTermAtStart() {
        return lastTerm;
    }

    @Override
    public boolean init(LogStorageOptions options) {
        found.forEach(options.getConfigurationManager()::add);
        found.clear();
        return true;
    }

    @Override
    public synchronized void shutdown() {
        if (open) {
            open = false;
            last = first - 1;
            sizes.clear();
            rocks.shutdown();
        }
    }

    @Override
    public long bytes() {
        return sizes.sum();
    }

    @Override
    public long getFirstLogIndex() {
        return first;
    }

    /** Returns the last index, or 0 for an empty log, as JRaft requires. */
    @Override
    public long getLastLogIndex() {
        long index = last;
        return index < first ? 0 : index;
    }

    @Override
    public @Nullable LogEntry getEntry(long index) {
        return index < first || index > last ? null : rocks.getEntry(index);
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        if (!SizedLogStorage.acceptsConfigurations(configurations, entries)) {
            return 0;
        }
        long next = entries.get(0).getId().getIndex();
        if (last >= first && next != last + 1) {
            throw new IllegalStateException("entry " + next + " can't follow entry " + last);
        }
        if (!written(rocks.appendEntries(entries) == entries.size())) {
            return 0;
        }
        for (LogEntry entry : entries) {
            sizes.append(entry.getId().getIndex(), SizedLogStorage.bytes(entry));
        }
        first = last < first ? next : first;
        last = next + entries.size() - 1;
        return entries.size();
    }

    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        if (firstIndexKept <= first) {
            return true;
        }
        if (!written(rocks.truncatePrefix(firstIndexKept))) {
            return false;
        }
        sizes.dropBefore(firstIndexKept);
        first = firstIndexKept;
        last = Math.max(last, firstIndexKept - 1);
        return true;
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        if (last > lastIndexKept && last >= first && !written(rocks.truncateSuffix(lastIndexKept))) {
            return false;
        }
        sizes.dropAfter(lastIndexKept);
        last = Math.min(last, lastIndexKept);
        return true;
    }

    /** Drops all entries. RocksDBLogStorage's reset would leave a last entry of term 0, which compares as oldest. */
    @Override
    public boolean reset(long nextLogIndex) {
        return truncateSuffix(first - 1) && truncatePrefix(nextLogIndex);
    }

    private boolean written(boolean done) {
        if (!done) {
            fatal.stop("the log can't be written to " + folder
                    + "; RocksDB's log line before has the reason. No acknowledged change is lost. Make the"
                    + " folder writable, or free disk space, and start the node again");
        }
        return done;
    }
}
