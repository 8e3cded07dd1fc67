package io.whatnot.node.raft;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.google.protobuf.Message;
import io.whatnot.node.raft.jraft.Voter;
import java.util.List;
import java.util.function.Supplier;

/** A voter in term 0 that knows no others, and leaves all to Raft. */
public final class PlainVoter implements Voter {
    @Override
    public long term() {
        return 0;
    }

    @Override
    public List<String> voters() {
        return List.of();
    }

    @Override
    public boolean mayStand() {
        return true;
    }

    @Override
    public Message vote(RequestVoteRequest request, Supplier<Message> byRaft) {
        return byRaft.get();
    }
}
