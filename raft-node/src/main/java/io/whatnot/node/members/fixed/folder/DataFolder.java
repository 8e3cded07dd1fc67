package io.whatnot.node.members.fixed.folder;

import io.whatnot.core.time.Scheduler;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.log.DiskSnapshots;
import io.whatnot.node.raft.log.MemoryLogStorage;
import io.whatnot.node.raft.log.MemorySnapshots;
import io.whatnot.node.raft.log.ReplicaStore;
import io.whatnot.node.raft.log.SizedLogStorage;
import io.whatnot.node.raft.log.Snapshots;
import io.whatnot.node.raft.log.Voters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's open data folder: its metadata, and its log, which is in memory or in the folder. The folder's content, not
 * the settings, decides whether the node has lost its state. With a complete log of its own, the node has kept its
 * state. Without one, a former voter has lost it. A folder that fits neither case is refused and left unchanged.
 */
public final class DataFolder implements ReplicaStore {
    private static final Logger LOG = LoggerFactory.getLogger(DataFolder.class);
    private static final long PAUSE_MILLIS = 20;

    private final Path folder;
    private final MetadataStorage metadata;
    private final MetadataWriter writer;
    private final LogFolder logFolder;
    private final FatalError fatal;
    private final SizedLogStorage storage;
    private final Snapshots snapshots;
    private final boolean onDisk;
    private final boolean whole;
    private final boolean forced;
    private final AtomicBoolean told;
    private boolean distrusted;
    private boolean closed;

    private DataFolder(
            Path folder,
            MetadataStorage metadata,
            MetadataWriter writer,
            LogFolder logFolder,
            @Nullable DiskLogStorage disk,
            Predicate<Voters> configurations,
            boolean whole,
            boolean forced,
            FatalError fatal) {
        this.folder = folder;
        this.metadata = metadata;
        this.writer = writer;
        this.logFolder = logFolder;
        this.storage = disk != null ? disk : new MemoryLogStorage(configurations);
        this.snapshots = disk != null ? new DiskSnapshots(logFolder.snapshots()) : new MemorySnapshots(storage);
        this.onDisk = disk != null;
        this.whole = whole;
        this.forced = forced;
        this.told = new AtomicBoolean(whole || !onDisk);
        this.fatal = fatal;
    }

    /**
     * Refuses the folder of a single-node cluster if the first seed creates another cluster. Both clusters would grant
     * the same locks.
     */
    private static void requireTheClusterOfTheSeeds(RaftMetadata known, RaftLogOptions options) throws IOException {
        RaftLogOptions.Gossip gossip = options.gossip();
        boolean isAlone = known.configuration().voters().equals(List.of(options.endpoint()))
                && known.founders().keySet().equals(Set.of(options.endpoint()));
        if (gossip != null
                && gossip.voters() > 1
                && isAlone
                && !gossip.seeds().get(0).equals(options.endpoint())) {
            throw new IOException("the data folder " + options.folder()
                    + " belongs to a cluster with only this node, which was started without gossip before; but"
                    + " the first seed, " + gossip.seeds().get(0)
                    + ", creates another cluster. To join that cluster, start this node with an empty folder;"
                    + " you lose this node's data. To keep this node's cluster, make this node the first seed"
                    + " on all nodes");
        }
    }

    /**
     * Opens the folder and increments the start count.
     *
     * @throws IOException if the folder can't be used, belongs to another node, or mixes files from different times
     */
    public static DataFolder open(RaftLogOptions options, FatalError fatal) throws IOException {
        Path folder = options.folder();
        MetadataFile file = new MetadataFile(folder);
        LogFolder logFolder = new LogFolder(folder);
        clear(options, file, logFolder);
        RaftMetadata found = file.read().orElse(null);
        RaftMetadata known = found != null
                ? found
                : RaftMetadata.blank(options.cluster(), options.node(), new SecureRandom().nextLong());
        if (!known.cluster().equals(options.cluster()) || !known.node().equals(options.node())) {
            throw new IOException("the data folder " + folder + " belongs to node " + known.node() + " of cluster "
                    + known.cluster() + ", but this is node " + options.node() + " of cluster " + options.cluster()
                    + ". Set data to this node's own folder");
        }
        if (options.join() && !known.founders().isEmpty()) {
            throw new IOException("the data folder " + folder
                    + " belongs to a founding member of a cluster, so this node can't join a cluster as a new"
                    + " node. Start it without --join; or, for a new node, set node to a new name and data to"
                    + " an empty folder");
        }
        requireTheClusterOfTheSeeds(known, options);
        LogFolder.Owner owner = logFolder.owner().orElse(null);
        boolean whole = false;
        boolean forced = owner != null && owner.forced();
        if (owner != null && (owner.whole() || forced)) {
            whole = !forced;
            check(owner, found, options, logFolder);
            if (owner.start() < known.incarnation()) {
                logFolder.write(LogFolder.Owner.of(known, whole, forced));
            }
        } else {
            logFolder.delete();
        }
        DiskReserve reserve = new DiskReserve(volatileIn(folder).resolve("reserve"));
        MetadataWriter writer = new MetadataWriter(file, reserve, options.logOnDisk());
        MetadataStorage metadata = new MetadataStorage(file, known, writer, fatal);
        Predicate<Voters> configurations =
                configuration -> metadata.noteConfiguration(configuration, options.endpoint());
        DiskLogStorage disk =
                options.logOnDisk() ? openLog(whole || forced, known, configurations, options, logFolder, fatal) : null;
        boolean counted = false;
        try {
            if (!metadata.change(old -> options.join() ? old.started().joining() : old.started())) {
                throw new IOException(
                        "the Raft metadata can't be written to " + folder
                                + " (the log has the cause). Make it writable, or free disk space, or set data to another folder");
            }
            if (disk != null) {
                whole |= !known.voter() && !forced;
                writeOwner(logFolder, LogFolder.Owner.of(metadata.metadata(), whole, forced));
            }
            counted = true;
        } finally {
            if (!counted && disk != null) {
                disk.shutdown();
            }
        }
        return new DataFolder(folder, metadata, writer, logFolder, disk, configurations, whole, forced, fatal);
    }

    /** Creates the folder and deletes obsolete files. */
    private static void clear(RaftLogOptions options, MetadataFile file, LogFolder logFolder) throws IOException {
        Path folder = options.folder();
        try {
            Files.createDirectories(folder);
        } catch (IOException e) {
            throw new IOException(
                    "the data folder " + folder + " can't be created: " + e
                            + ". Set data to a folder that this user may write to",
                    e);
        }
        if (!Files.isWritable(folder)) {
            throw new IOException(
                    "the data folder " + folder + " is not writable. Make it writable, or set data to another folder");
        }
        boolean erases = FreshStart.isDue(options);
        try {
            if (erases) {
                FreshStart.erase(options, file, logFolder);
            }
            LogFolder.deleteAll(volatileIn(folder));
            Files.createDirectories(volatileIn(folder));
        } catch (IOException e) {
            throw new IOException(
                    "the files of an earlier run can't be deleted from the data folder " + folder + ": " + e
                            + ". Make this user their owner, or set data to another folder",
                    e);
        }
    }

    /** Checks that a complete log belongs to this node, and that neither the log nor the metadata is an old copy. */
    private static void check(
            LogFolder.Owner owner, @Nullable RaftMetadata found, RaftLogOptions options, LogFolder logFolder)
            throws IOException {
        if (found == null) {
            throw new IOException(
                    logFolder.path() + " has a log of node " + owner.node() + " of cluster " + owner.cluster()
                            + ", but the file raft-metadata is missing, and with it the votes of this node. Restore the"
                            + " file; or remove the node from the cluster, delete its data folder, and add it again"
                            + " under a new name");
        }
        if (!owner.cluster().equals(found.cluster())
                || !owner.node().equals(found.node())
                || owner.nonce() != found.nonce()) {
            throw new IOException("the log in " + logFolder.path() + " belongs to node " + owner.node() + " of cluster "
                    + owner.cluster() + " with the number " + Long.toHexString(owner.nonce()) + ", but this is node "
                    + found.node() + " of cluster " + found.cluster() + " with the number "
                    + Long.toHexString(found.nonce()) + ". Restore this node's own log. " + logFolder.remedy());
        }
        if (owner.start() > found.incarnation()) {
            throw oldMetadata(
                    options,
                    "says that this node has started " + found.incarnation()
                            + " times, but its log was last opened at start number " + owner.start());
        }
        if (owner.start() < found.incarnation() - 1) {
            throw new IOException(
                    "the log in " + logFolder.path() + " is an old copy: it was last opened at start number "
                            + owner.start() + ", but this node has started " + found.incarnation()
                            + " times. Restore the latest log. " + logFolder.remedy());
        }
        if (!options.logOnDisk()) {
            throw new IOException("the data folder " + options.folder()
                    + " has a log on disk, but raft.log is memory, which is the default without listen.etcd, so the log would be lost. Set raft.log to"
                    + " rocksdb. To change to memory, remove " + logFolder.path() + " before you start the node");
        }
    }

    private static IOException oldMetadata(RaftLogOptions options, String how) {
        return new IOException("the raft-metadata in " + options.folder()
                + " is an old copy, which lacks later votes of this node: it " + how
                + ". Restore the latest file. If it is lost, remove the node from the cluster, delete its"
                + " data folder, and add it again under a new name");
    }

    private static DiskLogStorage openLog(
            boolean whole,
            RaftMetadata known,
            Predicate<Voters> configurations,
            RaftLogOptions options,
            LogFolder logFolder,
            FatalError fatal)
            throws IOException {
        if (!whole) {
            if (known.voter()) {
                LOG.warn(
                        "This node was a voter, but its log is missing from {}. It gets the data from the other nodes,"
                                + " and keeps its log there from now on.",
                        logFolder.path());
            }
            writeOwner(logFolder, LogFolder.Owner.of(known, false, false));
        }
        DiskLogStorage disk =
                logFolder.open(known.cluster(), whole, volatileIn(options.folder()), configurations, fatal);
        if (disk.lastTermAtStart() > known.term()) {
            disk.shutdown();
            throw oldMetadata(
                    options,
                    "has only terms up to " + known.term() + ", but its log has an entry of term "
                            + disk.lastTermAtStart());
        }
        return disk;
    }

    private static void writeOwner(LogFolder logFolder, LogFolder.Owner owner) throws IOException {
        try {
            logFolder.write(owner);
        } catch (IOException e) {
            throw new IOException(
                    logFolder.path() + " can't be written: " + e.getMessage()
                            + ". Make it writable, or free disk space, or set data to another folder",
                    e);
        }
    }

    private static Path volatileIn(Path folder) {
        return folder.resolve("volatile");
    }

    @Override
    public MetadataStorage metadata() {
        return metadata;
    }

    public MetadataWriter metadataWriter() {
        return writer;
    }

    @Override
    public SizedLogStorage storage() {
        return storage;
    }

    @Override
    public boolean isWritingMetadata() {
        return metadata.isWriting();
    }

    @Override
    public boolean isOnDisk() {
        return onDisk;
    }

    /** Whether the log, when it was opened, contained everything that this node ever acknowledged. */
    public boolean hadMemory() {
        return whole;
    }

    /** Whether the node stopped after {@link #becomesForced}, and before its log was complete again. */
    public boolean wasForced() {
        return forced;
    }

    @Override
    public Path volatileFolder() {
        return volatileIn(folder);
    }

    @Override
    public Snapshots snapshots() {
        return snapshots;
    }

    @Override
    public String remedy() {
        return onDisk ? logFolder.remedy() : "Start the node again: the leader sends it the data";
    }

    /**
     * Marks the log as complete on disk, in the background, unless it is already marked.
     *
     * @param index the entry that must be on disk first
     * @param stored supplies the last index that is on disk, in the log or in a snapshot
     */
    public void becomesWhole(long index, LongSupplier stored, Scheduler scheduler) {
        if (!told.get() && !told.getAndSet(true)) {
            scheduler.scheduleStep(0, () -> writeWhole(index, stored, scheduler));
        }
    }

    private void writeWhole(long index, LongSupplier stored, Scheduler scheduler) {
        if (stored.getAsLong() < index) {
            scheduler.scheduleStep(PAUSE_MILLIS, () -> writeWhole(index, stored, scheduler));
            return;
        }
        writeOwner(true, false);
    }

    /**
     * Marks the data on disk as unusable, because it may be wrong. The node next starts with lost state, and gets all
     * data from the leader.
     */
    @Override
    public synchronized void distrust() {
        if (onDisk) {
            writeOwner(false, false);
        }
        distrusted = true;
    }

    /**
     * Marks the log on disk as lost state until it is marked complete again. Unlike a log that is only incomplete, it
     * survives a restart: it may be the last copy of the data.
     */
    public void becomesForced() {
        if (onDisk) {
            writeOwner(false, true);
            told.set(false);
        }
    }

    private synchronized void writeOwner(boolean all, boolean isForced) {
        if (distrusted || closed) {
            return;
        }
        try {
            writeOwner(logFolder, LogFolder.Owner.of(metadata.metadata(), all, isForced));
        } catch (IOException e) {
            LOG.error("{} could not be updated", logFolder.path(), e);
            fatal.stop(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Closes the log and deletes temporary files. A running write of the metadata ends first and no later one begins,
     * so the next start can use the folder at once.
     */
    public void close() {
        storage.shutdown();
        metadata.close();
        synchronized (this) {
            closed = true;
        }
        try {
            LogFolder.deleteAll(volatileFolder());
        } catch (IOException e) {
            LOG.warn("{} could not be removed", volatileFolder(), e);
        }
    }
}
