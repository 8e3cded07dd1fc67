package io.whatnot.core.engine.keys;

/**
 * What a node knows of a key namespace and its cluster.
 *
 * @param leader the endpoint at which clients reach the leader; empty if none is known
 * @param bytes the size of the keys and their history
 * @param isFull whether the cluster refuses new keys for lack of memory
 */
public record KeyStatus(long revision, long term, long appliedIndex, String leader, long bytes, boolean isFull) {}
