package io.whatnot.node.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.google.protobuf.ByteString;
import io.whatnot.core.state.State;
import io.whatnot.core.state.image.ImageWriter;
import io.whatnot.core.time.PacedOutputStream;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.v1.RaftMessages.DigestNotice;
import io.whatnot.node.raft.v1.RaftMessages.DigestReceipt;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects replicas that have diverged. At a fixed interval of entries, each node sends a digest of its state image to
 * the other nodes. The same entries always produce the same image, byte for byte. A node that differs from a majority
 * with equal digests stops with an error, whatever the cause. It must not serve clients, and recovers from the leader's
 * snapshot. Without such a majority, a difference is only logged.
 *
 * <p>A digest costs as much as writing a snapshot, and runs on the snapshot thread. It is skipped if the previous
 * digest is still being computed, and below feature level 12, where an old snapshot can have other texts of refusals.
 */
public final class ReplicaDigests implements RpcProcessor<DigestNotice> {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaDigests.class);

    /** The number of recent digests kept for each node. */
    private static final int KEPT = 4;

    private static final long ANSWER_MILLIS = 5_000;

    /** Sends a digest to the other nodes. */
    public interface Others {
        void tell(DigestNotice notice);
    }

    private final String self;
    private final long every;
    private final Executor executor;
    private final BooleanSupplier maySleep;
    private final Others others;
    private final FatalError fatal;
    private final AtomicBoolean busy = new AtomicBoolean();
    /**
     * Identifies an entry. After a loss of state, new entries reuse the indexes of lost entries, but in later terms.
     *
     * @param term the term in which it was appended
     * @param index its index in the log
     */
    private record EntryId(long term, long index) implements Comparable<EntryId> {
        @Override
        public int compareTo(EntryId other) {
            return term == other.term ? Long.compare(index, other.index) : Long.compare(term, other.term);
        }
    }

    /** Digests by node and entry, for known nodes only. A node that sends too many evicts only its own digests. */
    private final Map<String, TreeMap<EntryId, ByteString>> told = new TreeMap<>();

    private final Supplier<List<String>> members;

    /**
     * @param self this node's Raft endpoint
     * @param members all members, including this node
     * @param every the number of entries between digests; the same on all nodes
     * @param executor computes the digests
     * @param maySleep whether there is time to let other threads run; see {@link PacedOutputStream}
     */
    public ReplicaDigests(
            String self,
            Supplier<List<String>> members,
            long every,
            Executor executor,
            BooleanSupplier maySleep,
            Others others,
            FatalError fatal) {
        this.self = self;
        this.members = members;
        this.every = every;
        this.executor = executor;
        this.maySleep = maySleep;
        this.others = others;
        this.fatal = fatal;
    }

    /** Sends digests to the peers' Raft servers, without waiting or retrying. */
    static Others over(RaftRpcClient client, Supplier<List<PeerId>> peers) {
        return notice -> {
            for (PeerId peer : peers.get()) {
                try {
                    client.invokeAsync(
                            peer.getEndpoint(),
                            notice,
                            new InvokeContext(),
                            (receipt, failure) -> {
                                if (failure != null) {
                                    LOG.debug("the digest could not be sent to {}: {}", peer, failure.getMessage());
                                }
                            },
                            ANSWER_MILLIS);
                } catch (RemotingException e) {
                    LOG.debug("the digest could not be sent to {}: {}", peer, e.getMessage());
                }
            }
        };
    }

    /** Called after an entry is applied, with the resulting state. */
    void applied(long index, long term, State state) {
        if (index % every == 0 && !state.sessions().textsAreState() && busy.compareAndSet(false, true)) {
            executor.execute(() -> {
                try {
                    ByteString digest = digest(state, maySleep);
                    others.tell(DigestNotice.newBuilder()
                            .setNode(self)
                            .setIndex(index)
                            .setTerm(term)
                            .setDigest(digest)
                            .build());
                    note(self, new EntryId(term, index), digest);
                } finally {
                    busy.set(false);
                }
            });
        }
    }

    static ByteString digest(State state, BooleanSupplier maySleep) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            OutputStream out = new DigestOutputStream(OutputStream.nullOutputStream(), digest);
            ImageWriter.write(state, new PacedOutputStream(out, maySleep));
            return ByteString.copyFrom(digest.digest());
        } catch (NoSuchAlgorithmException | IOException e) {
            throw new IllegalStateException("the digest of the state could not be computed", e);
        }
    }

    @Override
    public String interest() {
        return DigestNotice.class.getName();
    }

    @Override
    public void handleRequest(RpcContext context, DigestNotice notice) {
        note(notice.getNode(), new EntryId(notice.getTerm(), notice.getIndex()), notice.getDigest());
        context.sendResponse(DigestReceipt.getDefaultInstance());
    }

    private synchronized void note(String node, EntryId entry, ByteString digest) {
        List<String> nodes = members.get();
        told.keySet().retainAll(nodes);
        if (!nodes.contains(node)) {
            LOG.debug("ignoring a digest from {}, which is not a node of this cluster", node);
            return;
        }
        TreeMap<EntryId, ByteString> said = told.computeIfAbsent(node, first -> new TreeMap<>());
        said.put(entry, digest);
        while (said.size() > KEPT) {
            said.pollFirstEntry();
        }
        Map<String, ByteString> here = new TreeMap<>();
        told.forEach((each, digests) -> {
            ByteString its = digests.get(entry);
            if (its != null) {
                here.put(each, its);
            }
        });
        ByteString mine = here.get(self);
        if (mine != null) {
            judge(entry.index, mine, here, nodes.size());
        }
    }

    private void judge(long index, ByteString mine, Map<String, ByteString> here, int nodes) {
        for (Map.Entry<String, ByteString> other : here.entrySet()) {
            ByteString theirs = other.getValue();
            if (theirs.equals(mine)) {
                if (!other.getKey().equals(self)) {
                    LOG.debug("after entry {}, the state of this node equals that of {}", index, other.getKey());
                }
                continue;
            }
            LOG.error("after entry {}, the state of this node differs from that of {}", index, other.getKey());
            long agree = here.values().stream().filter(theirs::equals).count();
            if (agree > nodes / 2) {
                fatal.stop("after entry " + index + ", the state of this node differs from the equal states of " + agree
                        + " other nodes. The cause is a bug, bad memory, or an upgrade that did not follow"
                        + " docs/servers/compatibility.md; whatnot status shows the versions. Keep this node's log, report the"
                        + " problem, and start the node again: it gets the state from the leader");
                return;
            }
        }
    }
}
