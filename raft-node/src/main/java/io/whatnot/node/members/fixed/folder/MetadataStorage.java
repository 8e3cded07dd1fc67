package io.whatnot.node.members.fixed.folder;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.log.Voters;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a node's metadata for JRaft. Each change is synced to disk before the call returns. A failed write stops the
 * node, because its next messages might no longer be true after a restart.
 */
public final class MetadataStorage implements RaftMetaStorage {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataStorage.class);

    private static final long DESCRIPTOR_WAIT_SECONDS = 60;
    private static final long RETRY_MILLIS = 20;

    /** Other failures get a few attempts, because a descriptor may have become free just after the write. */
    private static final int OTHER_FAILURES_MAX = 5;

    private final MetadataFile file;
    private final FatalError fatal;
    private volatile RaftMetadata metadata;
    private volatile boolean writing;
    private boolean closed;

    public MetadataStorage(MetadataFile file, RaftMetadata metadata, FatalError fatal) {
        this.file = file;
        this.metadata = metadata;
        this.fatal = fatal;
    }

    @Override
    public boolean init(RaftMetaStorageOptions options) {
        return true;
    }

    @Override
    public void shutdown() {}

    /** Waits for a running write, and refuses later changes. */
    synchronized void close() {
        closed = true;
    }

    /** Returns the metadata that is on disk. Never waits for a write. */
    public RaftMetadata metadata() {
        return metadata;
    }

    /** Whether a change is being written now. JRaft holds the lock of its node while it writes a term or a vote. */
    public boolean isWriting() {
        return writing;
    }

    /** Applies a change, and returns whether it is on disk. */
    public synchronized boolean change(UnaryOperator<RaftMetadata> change) {
        RaftMetadata changed = change.apply(metadata);
        if (changed.equals(metadata)) {
            return true;
        }
        if (closed) {
            return false;
        }
        writing = true;
        try {
            write(changed);
        } catch (IOException e) {
            LOG.error("the Raft metadata can't be written to {}", file.path(), e);
            fatal.stop("the Raft metadata can't be written to " + file.path() + ": " + e.getMessage()
                    + ". Without it this node can't vote safely. "
                    + (lacksDescriptor()
                            ? "Raise the limit of open files (ulimit -n),"
                            : "Make the folder writable, or free disk space,")
                    + " and start the node again");
            return false;
        } finally {
            writing = false;
        }
        metadata = changed;
        return true;
    }

    /**
     * Writes the file, and waits if the process has no free file descriptor. Such a shortage often hits all nodes at
     * once and ends soon. If they all stopped, the state would be lost. For Raft, the wait is the same as a slow disk.
     */
    private void write(RaftMetadata changed) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DESCRIPTOR_WAIT_SECONDS);
        boolean warned = false;
        int otherFailures = 0;
        while (true) {
            try {
                file.write(changed);
                return;
            } catch (IOException e) {
                otherFailures = lacksDescriptor() ? 0 : otherFailures + 1;
                if (otherFailures == OTHER_FAILURES_MAX
                        || System.nanoTime() - deadline > 0
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
            if (otherFailures == 0 && !warned) {
                warned = true;
                LOG.warn(
                        "there is no free file descriptor to write {}; waiting for up to {} s. Raise the limit of"
                                + " open files (ulimit -n)",
                        file.path(),
                        DESCRIPTOR_WAIT_SECONDS);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        }
    }

    /** Tries to open a readable file. An exception would name the reason only in the language of the system. */
    private boolean lacksDescriptor() {
        try {
            FileChannel.open(file.path()).close();
            return false;
        } catch (IOException e) {
            return Files.isReadable(file.path());
        }
    }

    /** Remembers a configuration if it is the latest; call before its entry is acknowledged. */
    public boolean noteConfiguration(Voters configuration) {
        return change(old -> configuration.isAtLeast(
                        old.configuration().term(), old.configuration().index())
                ? old.withConfiguration(configuration)
                : old);
    }

    /** Saves a configuration if it is the latest, and records whether {@code self} has ever been a voter. */
    public boolean noteConfiguration(Voters configuration, String self) {
        return change(old -> {
            RaftMetadata counted = configuration.voters().contains(self) ? old.counting() : old;
            return configuration.isAtLeast(
                            old.configuration().term(), old.configuration().index())
                    ? counted.withConfiguration(configuration)
                    : counted;
        });
    }

    @Override
    public boolean setTerm(long term) {
        return change(old -> old.withVote(term, old.votedFor()));
    }

    @Override
    public long getTerm() {
        return metadata().term();
    }

    @Override
    public boolean setVotedFor(PeerId peer) {
        return change(old -> old.withVote(old.term(), text(peer)));
    }

    @Override
    public PeerId getVotedFor() {
        String votedFor = metadata().votedFor();
        return votedFor.isEmpty() ? PeerId.emptyPeer() : PeerId.parsePeer(votedFor);
    }

    @Override
    public boolean setTermAndVotedFor(long term, PeerId peer) {
        return change(old -> old.withVote(term, text(peer)));
    }

    private static String text(PeerId peer) {
        return peer.isEmpty() ? "" : peer.getEndpoint().toString();
    }
}
