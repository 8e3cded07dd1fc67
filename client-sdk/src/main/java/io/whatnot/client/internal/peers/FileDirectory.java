package io.whatnot.client.internal.peers;

import io.whatnot.client.Peers;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.Endpoints;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ClusterFolder} as the platform of one instance.
 *
 * <p>The fence keeps locks exclusive, whatever happens to the folder. Three proofs only shorten its wait:
 *
 * <ul>
 *   <li>A free lock file proves the death of a voter.
 *   <li>The lock files name all processes that can count on a lease, so a recovery ends when these have reported. That needs all clients
 *       to be instances.
 *   <li>A new folder looks like one that was just deleted. But on loopback, {@link Neighbours} finds the instances without it.
 * </ul>
 */
public final class FileDirectory extends RowDirectory {
    private final ClusterFolder folder;
    private final FileRecord record;
    private final PeersContext context;

    /** In the cluster's folder. */
    private final ProcessLock lock;

    /** In the machine's temporary folder, where it outlasts a deletion of the cluster's. */
    private final ProcessLock lockOnMachine;

    private @Nullable String evidence;
    private boolean hasEntered;
    private boolean isClosed;

    FileDirectory(
            Peers peers,
            ClusterFolder folder,
            ProcessLock lock,
            String endpoint,
            int peerPort,
            @Nullable ClusterSecret own,
            PeersContext context) {
        super(peers, folder, endpoint, peerPort, own, context);
        ProcessLock onMachine = new ProcessLock(context.folder(), folder.path().toString(), Endpoints.port(endpoint));
        this.folder = folder;
        this.context = context;
        this.lock = lock;
        this.lockOnMachine = onMachine;
        this.record = new FileRecord(
                folder,
                () -> OwnAddress.isUsualOnLoopback(endpoint)
                        ? Neighbours.onThisMachine(onMachine, endpoint, true)
                        : null,
                lock::recordWritten,
                context.random());
    }

    /** Takes the locks, and returns the evidence. */
    private synchronized String begin() throws IOException {
        if (isClosed) {
            throw new IOException("this instance has stopped");
        }
        if (evidence == null) {
            folder.create();
            var _ = lockOnMachine.acquire();
            evidence = lock.acquire();
        }
        return evidence;
    }

    @Override
    public Identity identify() throws IOException {
        return new Identity("", folder.use(this::begin), "", "");
    }

    @Override
    public Fate fateOf(Identity process) {
        return lock.fateOf(process.evidence());
    }

    /**
     * An instance accepts only keys that it has read in the folder, and whoever writes a key there has a lock file in it, or leaves a note.
     * This instance's own file shows that the folder was not deleted since.
     */
    @Override
    public boolean hasNoClientsBut(Collection<Identity> processes) throws IOException {
        return lock.haveAllEndedBut(processes.stream().map(Identity::evidence).toList())
                && lock.isInPlace(folder.use(this::begin))
                && !folder.mayHaveOtherClients();
    }

    @Override
    synchronized boolean writeOwnRow(String content) throws IOException {
        return folder.use(() -> {
            if (!lock.isInPlace(begin()) || secret() == null) {
                folder.noteOtherClients();
            }
            hasEntered = true;
            return folder.write(ownEndpoint(), context.random().nextLong(), content);
        });
    }

    @Override
    public boolean hasNonce(String endpoint, long nonce) throws IOException {
        return folder.use(() -> folder.read(endpoint))
                .filter(row -> row.content().startsWith(nonce + " "))
                .isPresent();
    }

    @Override
    public void remove(Collection<String> endpoints) throws IOException {
        for (String endpoint : endpoints) {
            folder.use(() -> folder.delete(endpoint));
        }
    }

    @Override
    public Optional<RecordStore> recordOf(String cluster) {
        return Optional.of(record);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        try {
            if (hasEntered) {
                hasEntered = false;
                folder.delete(ownEndpoint());
            }
        } catch (IOException e) {
            context.log().debug("this instance could not delete its file", e);
        } finally {
            lock.release(false);
            lockOnMachine.release(false);
        }
    }
}
