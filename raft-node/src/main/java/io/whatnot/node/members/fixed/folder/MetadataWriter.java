package io.whatnot.node.members.fixed.folder;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the metadata of a node, and repeats a write that has failed.
 *
 * <p>A full disk or a lack of file descriptors often hits all nodes at once. If nodes with their log in memory stopped
 * then, the data would be lost, so they wait for as long as it takes. A node with its log on disk loses nothing by
 * stopping, and only waits for file descriptors. For Raft, the wait is the same as a slow disk.
 */
public final class MetadataWriter implements MetadataStorage.Writes {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataWriter.class);

    private static final long RETRY_MILLIS = 20;

    /** One failure proves nothing about the disk, because a descriptor may have become free just after it. */
    private static final int FAILURES_OF_A_BAD_DISK = 5;

    /** Hears of a write that waits. It is called on the writing thread, which may hold JRaft's lock. */
    public interface Listener {
        /** Gets a text for operators and clients, so without paths, and an empty one when the write has succeeded. */
        void warn(String warning);

        /** The cause is this node's disk, so other nodes may be better off. Called once for a write. */
        void diskFails();
    }

    private final MetadataFile file;
    private final DiskReserve reserve;
    private final boolean isLogOnDisk;

    /** Null while the node starts or stops. No write waits then. */
    private volatile @Nullable Listener listener;

    MetadataWriter(MetadataFile file, DiskReserve reserve, boolean isLogOnDisk) {
        this.file = file;
        this.reserve = reserve;
        this.isLogOnDisk = isLogOnDisk;
    }

    /** From now on, a write that fails waits. */
    public void startWaiting(Listener told) {
        listener = told;
    }

    /** Lets a write that waits fail, and all later ones too. */
    public void stopWaiting() {
        listener = null;
    }

    @Override
    public void write(RaftMetadata metadata) throws IOException {
        try {
            file.write(metadata);
        } catch (IOException first) {
            if (!file.lacksDescriptor() && reserve.release()) {
                LOG.warn(
                        "{} could not be written ({}); trying again with reserved disk space.",
                        file.path(),
                        first.getMessage());
            }
            repeat(metadata);
        }
        reserve.take();
    }

    private void repeat(RaftMetadata metadata) throws IOException {
        Listener warned = null;
        boolean hasDiskFailed = false;
        int diskFailures = 0;
        while (true) {
            try {
                file.write(metadata);
                break;
            } catch (IOException e) {
                Listener told = listener;
                diskFailures = file.lacksDescriptor() ? 0 : diskFailures + 1;
                boolean diskFails = diskFailures == FAILURES_OF_A_BAD_DISK;
                if (told == null
                        || (diskFails && isLogOnDisk)
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                if (warned == null && (diskFails || diskFailures == 0)) {
                    warned = told;
                    warn(told, e);
                }
                if (diskFails && !hasDiskFailed) {
                    hasDiskFailed = true;
                    told.diskFails();
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        }
        if (warned != null) {
            LOG.info("{} has been written.", file.path());
            warned.warn("");
        }
    }

    private void warn(Listener told, IOException why) {
        String warning = "it can't write its Raft metadata, so it can't vote, follow a new leader, or accept a longer"
                + " session TTL. It keeps its data and tries again. " + file.remedy();
        LOG.error("This node waits for {} ({}): {}.", file.path(), why.getMessage(), warning);
        told.warn(warning);
    }
}
