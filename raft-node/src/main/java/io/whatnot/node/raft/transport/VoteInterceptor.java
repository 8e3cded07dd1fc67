package io.whatnot.node.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;

/** Intercepts the responses to JRaft's vote requests. */
public interface VoteInterceptor {
    /**
     * Called before a voter is asked for its vote.
     *
     * @param answer JRaft's response handler
     * @return the handler to use instead
     * @throws RemotingException if the voter must not be asked
     */
    RaftStream.ResponseHandler standing(String voter, long term, RaftStream.ResponseHandler answer)
            throws RemotingException;
}
