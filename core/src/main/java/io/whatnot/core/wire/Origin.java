package io.whatnot.core.wire;

/** The origin of a stream, as the node itself determines it. Never based on claims of the peer. */
public enum Origin {
    /** From this process, or by loopback from this machine. */
    HERE,
    /** From a holder of the cluster's {@link ClusterSecret}, at any address. */
    SECRET,
    /** From an address that the configuration lists for a node. */
    NODE,
    /** From any other address, or from an unknown address. */
    ELSEWHERE
}
