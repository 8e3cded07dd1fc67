package io.whatnot.core.embedded;

/**
 * An instance of an elastic cluster in this process. Its endpoint serves clients, or shows them the way to the members.
 * Its {@link #engine} is replaced when it drops its data, so ask for it with each connection.
 */
public interface ElasticNode extends EmbeddedNode {
    /**
     * Hands this instance's part in the cluster to the others, and takes none again. It still shows clients the way. If
     * no other instance is left, it serves until it is closed. Blocks for up to 20 s. {@link #close} leaves first.
     */
    void leave();

    /** Why this instance has no cluster now, and what an operator can do; empty if it has one. Does not block. */
    String waitsFor();
}
