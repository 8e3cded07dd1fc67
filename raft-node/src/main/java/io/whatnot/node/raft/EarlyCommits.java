package io.whatnot.node.raft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.whatnot.node.raft.log.Voters;
import java.util.function.Supplier;

/**
 * With two or three voters, the leader and one follower are a majority. The leader has an entry before it sends it, so that entry is
 * committed as soon as the follower has it. The leader says so in advance, by the commit index of its request.
 *
 * <p>A client may then see an entry before the leader knows that it is committed. So each read must wait for all that was
 * {@linkplain #promised promised}. A later leader needs no such rule, because it commits all earlier entries before it serves.
 *
 * <p>It takes none of JRaft's locks, because a replicator calls it under its own.
 */
final class EarlyCommits {
    private final String self;
    private final Supplier<Voters> stored;
    private final boolean isOnDisk;

    // The latest term in which this member has sent entries, and what it has sent in it.
    private long term;
    private long configurationIndex;
    private long promisedIndex;

    /**
     * @param stored the latest configuration in the store, which may lag behind the entries that JRaft sends
     * @param isOnDisk JRaft then sends an entry before its sync, so the leader can forget it without knowing of a loss
     */
    EarlyCommits(String self, Supplier<Voters> stored, boolean isOnDisk) {
        this.self = self;
        this.stored = stored;
        this.isOnDisk = isOnDisk;
    }

    /** Returns what to send in place of a request with entries. */
    synchronized AppendEntriesRequest sending(AppendEntriesRequest request) {
        if (request.getTerm() < term) {
            return request;
        }
        if (request.getTerm() > term) {
            term = request.getTerm();
            configurationIndex = 0;
            promisedIndex = 0;
        }
        long index = request.getPrevLogIndex();
        for (int i = 0; i < request.getEntriesCount(); i++) {
            index++;
            if (request.getEntries(i).getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
                configurationIndex = Math.max(configurationIndex, index);
            }
        }
        // A leader's first entry is a configuration. Once that is committed, all further entries are of its term.
        Voters voters = stored.get();
        if (isOnDisk
                || index <= request.getCommittedIndex()
                || voters.index() > request.getCommittedIndex()
                || !isMajority(voters, request.getPeerId(), term)) {
            return request;
        }
        promisedIndex = Math.max(promisedIndex, index);
        return request.toBuilder().setCommittedIndex(index).build();
    }

    /** Whether this member has led in that term, and is a majority together with the follower. */
    synchronized boolean isMajorityWith(String follower, long inTerm) {
        return inTerm == term && isMajority(stored.get(), follower, inTerm);
    }

    private boolean isMajority(Voters voters, String follower, long inTerm) {
        return voters.term() == inTerm
                && voters.index() >= configurationIndex
                && voters.old().isEmpty()
                && voters.voters().size() <= Voters.PAIR_IS_MAJORITY_MAX
                && voters.voters().contains(self)
                && voters.voters().contains(follower);
    }

    /** The last entry that this member has let a follower commit in that term; 0 if there is none. */
    synchronized long promised(long inTerm) {
        return inTerm == term ? promisedIndex : 0;
    }
}
