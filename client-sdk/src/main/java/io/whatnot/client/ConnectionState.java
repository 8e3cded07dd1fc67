package io.whatnot.client;

/** How a client stands with its cluster; see {@link NamespaceManager#onConnection}. */
public enum ConnectionState {
    /** The client has a session, and the cluster confirms it. */
    CONNECTED,
    /** The client reaches no node, or the cluster does not serve it. Its leases last until their {@link LeaseContext#remaining} time is over. */
    SUSPENDED,
    /** The session has ended, with its leases and ephemeral elements. {@link #CONNECTED} follows when the client has a new one. */
    LOST
}
