package io.whatnot.node.raft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.whatnot.node.raft.log.RaftMetadata.Voters;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A JRaft log that tracks the total size of its entries. The size triggers snapshots and the refusal of requests. */
public interface SizedLogStorage extends LogStorage {
    /** The approximate overhead of an entry, in addition to its data. */
    int ENTRY_BYTES = 150;

    /** About how many bytes the entries take. */
    long bytes();

    /** About how many bytes an entry takes. */
    static int bytes(LogEntry entry) {
        return ENTRY_BYTES + (entry.getData() == null ? 0 : entry.getData().capacity());
    }

    /** Returns the configuration that a configuration entry contains. */
    static Voters voters(LogEntry entry) {
        return new Voters(
                entry.getId().getTerm(),
                entry.getId().getIndex(),
                endpoints(entry.getPeers()),
                endpoints(entry.getOldPeers()),
                endpoints(entry.getLearners()));
    }

    private static List<String> endpoints(@Nullable Collection<PeerId> peers) {
        return peers == null
                ? List.of()
                : peers.stream().map(peer -> peer.getEndpoint().toString()).toList();
    }
}
