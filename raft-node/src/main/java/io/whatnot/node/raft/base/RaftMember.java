package io.whatnot.node.raft.base;

/**
 * The name and advertised endpoints of a node.
 *
 * @param name its name
 * @param client where clients reach it, {@code host:port}
 * @param raft where other nodes reach it, {@code host:port}; identifies the node in Raft configurations
 */
public record RaftMember(String name, String client, String raft) {}
