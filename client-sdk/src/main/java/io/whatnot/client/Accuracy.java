package io.whatnot.client;

/** Where the data of a namespace is. */
public enum Accuracy {
    /** In the cluster: a majority of the nodes agrees on each lock, claim and change. */
    RAFT,

    /**
     * In the memory of this manager: operations take microseconds, and no other process can see them. A namespace of the same
     * name in the cluster is independent. The data ends with the manager. Works without a cluster.
     */
    LOCAL
}
