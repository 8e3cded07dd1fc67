package io.whatnot.node.raft.log;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.impl.core.AppendEntriesRequestProcessor;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.google.protobuf.Message;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Handles the leader's entries on a follower whose log is in memory, and acknowledges them as soon as JRaft has accepted them.
 *
 * <p>JRaft itself answers only after another thread has passed the entries to the log storage. In memory, that makes them no safer,
 * but each commit would wait for two more threads to wake up. The early answer is safe: JRaft accepts entries under its lock and only
 * in the leader's term, and it stores all accepted entries before it votes or asks for votes.
 *
 * <p>A configuration must be on disk before it is acknowledged, and an answer also acknowledges all earlier entries. So only commands
 * that directly follow the last stored entry get an early answer. Requests with entries must arrive one at a time.
 */
public final class MemoryAppends extends AppendEntriesRequestProcessor {
    private final LogStorage storage;

    public MemoryAppends(Executor executor, LogStorage storage) {
        super(executor);
        this.storage = storage;
    }

    @Override
    public @Nullable Message processRequest0(
            RaftServerService service, AppendEntriesRequest request, RpcRequestClosure done) {
        Node node = (Node) service;
        if (!hasOnlyCommands(request) || !followsStoredEntry(request) || !endsAt(node, request.getPrevLogIndex())) {
            return super.processRequest0(service, request, done);
        }
        RpcRequestClosure answer = new FirstAnswer(done);
        Message refusal = service.handleAppendEntriesRequest(request, answer);
        if (refusal != null) {
            answer.sendResponse(refusal);
        } else if (endsAt(node, request.getPrevLogIndex() + request.getEntriesCount())) { // else JRaft sends an error
            answer.sendResponse(AppendEntriesResponse.newBuilder()
                    .setTerm(request.getTerm())
                    .setSuccess(true)
                    .build());
        }
        return null;
    }

    private static boolean hasOnlyCommands(AppendEntriesRequest request) {
        for (int i = 0; i < request.getEntriesCount(); i++) {
            if (request.getEntries(i).getType() != EntryType.ENTRY_TYPE_DATA) {
                return false;
            }
        }
        return request.getEntriesCount() > 0;
    }

    /** The term matters: the storage may still hold an old leader's entry at this index. */
    private boolean followsStoredEntry(AppendEntriesRequest request) {
        LogEntry previous = storage.getEntry(request.getPrevLogIndex());
        return previous != null && previous.getId().getTerm() == request.getPrevLogTerm();
    }

    private static boolean endsAt(Node node, long index) {
        try {
            return node.getLastLogIndex() == index;
        } catch (IllegalStateException stopping) {
            return false; // JRaft then answers the request itself
        }
    }

    /** Sends the first answer, and drops the one that JRaft gives after it has stored the entries. */
    private static final class FirstAnswer extends RpcRequestClosure {
        private final RpcRequestClosure done;
        private final AtomicBoolean answered = new AtomicBoolean();

        FirstAnswer(RpcRequestClosure done) {
            super(done.getRpcCtx(), AppendEntriesResponse.getDefaultInstance());
            this.done = done;
        }

        @Override
        public void sendResponse(Message response) {
            if (answered.compareAndSet(false, true)) {
                done.sendResponse(response);
            }
        }
    }
}
