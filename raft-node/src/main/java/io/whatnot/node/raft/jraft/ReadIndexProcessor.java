package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.google.protobuf.Message;
import java.util.concurrent.Executor;

/** Answers the read index requests of followers. */
public final class ReadIndexProcessor extends ReadIndexRequestProcessor {
    private static final Message REFUSAL =
            ReadIndexResponse.newBuilder().setIndex(0).setSuccess(false).build();

    /** What this member knows besides JRaft. */
    public interface Leader {
        /** Asked before and after JRaft has confirmed a request. */
        boolean mayAnswer();

        /** Whether the request itself proves that this member has led when the read arrived. */
        boolean isConfirmedBy(ReadIndexRequest request);

        /** The read must also wait for this entry. */
        long promised();
    }

    private final Leader leader;

    public ReadIndexProcessor(Executor executor, Leader leader) {
        super(executor);
        this.leader = leader;
    }

    @Override
    public Message processRequest0(RaftServerService service, ReadIndexRequest request, RpcRequestClosure done) {
        if (!leader.mayAnswer()) {
            return REFUSAL;
        }
        long promised = leader.promised();
        RpcRequestClosure checked = new RpcRequestClosure(done.getRpcCtx(), ReadIndexResponse.getDefaultInstance()) {
            @Override
            public void sendResponse(Message response) {
                done.sendResponse(leader.mayAnswer() ? atLeast(promised, response) : REFUSAL);
            }
        };
        return super.processRequest0(
                service, leader.isConfirmedBy(request) ? withoutHeartbeats(request) : request, checked);
    }

    /** JRaft then makes all its other checks. It still sends heartbeats if its lease has run out, but nothing relies on that clock. */
    private static ReadIndexRequest withoutHeartbeats(ReadIndexRequest request) {
        return request.toBuilder()
                .setReadOnlyOptions(ReadOnlyOption.convertMsgType(ReadOnlyOption.ReadOnlyLeaseBased))
                .build();
    }

    private static Message atLeast(long index, Message response) {
        return response instanceof ReadIndexResponse answer && answer.getSuccess() && answer.getIndex() < index
                ? answer.toBuilder().setIndex(index).build()
                : response;
    }
}
