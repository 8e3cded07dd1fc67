package io.whatnot.node.members.fixed.folder;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.log.Voters;
import java.io.IOException;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a node's metadata for JRaft. Each change is synced to disk before the call returns. If its {@link Writes}
 * give up, the node stops, because its next messages might no longer be true after a restart.
 */
public final class MetadataStorage implements RaftMetaStorage {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataStorage.class);

    /** Writes the file, with as many attempts as the kind of log calls for. */
    interface Writes {
        void write(RaftMetadata metadata) throws IOException;
    }

    private final MetadataFile file;
    private final Writes writes;
    private final FatalError fatal;
    private volatile RaftMetadata metadata;
    private volatile boolean writing;
    private boolean closed;

    public MetadataStorage(MetadataFile file, RaftMetadata metadata, FatalError fatal) {
        this(file, metadata, file::write, fatal);
    }

    MetadataStorage(MetadataFile file, RaftMetadata metadata, Writes writes, FatalError fatal) {
        this.file = file;
        this.writes = writes;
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
            writes.write(changed);
        } catch (IOException e) {
            LOG.error("the Raft metadata can't be written to {}", file.path(), e);
            fatal.stop("the Raft metadata can't be written to " + file.path() + ": " + e.getMessage()
                    + ". Without it this node can't vote safely. "
                    + file.remedy() + ", and start the node again");
            return false;
        } finally {
            writing = false;
        }
        metadata = changed;
        return true;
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
