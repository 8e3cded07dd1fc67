package io.whatnot.node.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;

/** Stands between JRaft, which asks other nodes for their votes, and their answers. */
public interface VoteInterceptor {
    /**
     * Called before a voter is asked for its vote.
     *
     * @param answer expects the voter's answer, for JRaft
     * @return what receives the voter's answer instead
     * @throws RemotingException if the voter must not be asked
     */
    RaftStream.ResponseHandler standing(String voter, long term, RaftStream.ResponseHandler answer)
            throws RemotingException;
}
