package io.whatnot.node.port;

/**
 * A member of the cluster, as far as this node knows.
 *
 * @param client where our own clients reach it, {@code host:port}; empty if unknown
 * @param raft where other nodes reach it, {@code host:port}
 * @param url where etcd's clients reach it; empty if it has no such port, or has not answered since this node started
 */
public record EtcdMember(String name, String client, String raft, String url, boolean isLearner) {}
