package io.whatnot.client.internal.peers;

import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.Endpoints;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A table as the platform of one instance. Besides the rows of the instances, the cluster has the row {@code record}. */
public final class JdbcDirectory extends RowDirectory {
    private final PeerTable table;
    private final Logger log;
    private final JdbcRecord record;
    private final ProcessLock lock;
    private final Neighbours neighbours;

    private volatile boolean hasEntered;

    JdbcDirectory(
            JdbcPeers peers,
            PeerTable table,
            String endpoint,
            int peerPort,
            @Nullable ClusterSecret own,
            PeersContext context) {
        super(peers, () -> table.readAll(Instances.ROWS_MAX), endpoint, peerPort, own, context);
        this.table = table;
        this.log = context.log();
        this.lock = new ProcessLock(context.folder(), table.cluster(), Endpoints.port(endpoint));
        this.neighbours = new Neighbours(table.cluster(), endpoint, lock, peers.isOfTest());
        this.record = new JdbcRecord(
                table, lock, neighbours, peers.fencedAfter().orElseThrow().toMillis(), context);
    }

    @Override
    boolean writeOwnRow(String content) throws IOException {
        record.lookFirst();
        neighbours.uses(table.dialect());
        String endpoint = ownEndpoint();
        boolean wasMissing = !table.overwrite(endpoint, content);
        if (wasMissing && !table.insert(endpoint, content) && !table.overwrite(endpoint, content)) {
            throw table.wrongKey();
        }
        hasEntered = true;
        return wasMissing;
    }

    @Override
    public String adviceOnWait() {
        return neighbours.couldBeFound()
                ? "If all instances run on this machine, whatnot.peers.host=127.0.0.1, or host(\"127.0.0.1\") in Java, avoids this wait"
                : "";
    }

    @Override
    public boolean hasNonce(String other, long nonce) throws IOException {
        return table.beginsWith(other, nonce + " ");
    }

    @Override
    public void remove(Collection<String> endpoints) throws IOException {
        table.delete(endpoints);
    }

    @Override
    public Optional<RecordStore> recordOf(String cluster) {
        return Optional.of(record);
    }

    @Override
    public Identity identify() {
        return new Identity("", lock.acquire(), "", "");
    }

    @Override
    public Fate fateOf(Identity process) {
        return lock.fateOf(process.evidence());
    }

    @Override
    public void close() {
        boolean isUnrecorded = false;
        try {
            if (hasEntered) {
                hasEntered = false;
                table.deleteAndClose(ownEndpoint());
            } else {
                table.close();
            }
        } catch (IOException e) {
            isUnrecorded = true;
            log.warn(
                    "This instance could not tell its database that it has stopped. If it was the last one, the next start takes that for a crash. Close the NamespaceManager before its data source, and stop the database last. The failure: {}",
                    e.getMessage());
        } finally {
            lock.release(isUnrecorded);
            neighbours.close();
        }
    }
}
