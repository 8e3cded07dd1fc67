package io.whatnot.client;

import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Commands for operators. With access control they need the right ADMIN, else PERMISSION_DENIED. Without access control, a node
 * accepts them only from its own machine: connect to that node, and set {@link NamespaceManager.Builder#followLeader} to false.
 */
public interface Admin {
    /** Ends a lease, or cancels a waiting request, and notifies its client. LEASE_LOST if there is neither. */
    void revoke(LeaseId lease) throws InterruptedException;

    /** Ends a session and everything that it owns, and notifies its client. INVALID_ARGUMENT if the session does not exist. */
    void endSession(long session) throws InterruptedException;

    /**
     * Deletes a namespace with everything in it, even if other clients hold locks there, and notifies them. A large namespace is
     * deleted in several steps.
     */
    void dropNamespace(String name) throws InterruptedException;

    /**
     * Enables or disables deadlock detection for a namespace; it is enabled by default. If it is disabled, requests in a deadlock
     * wait until they time out. A deadlock across several namespaces is broken if detection is enabled in one of them. When you
     * enable it, the cluster breaks existing deadlocks: the youngest request of each fails. NO_SUCH_NAMESPACE if the namespace
     * does not exist. {@link NamespaceManager#namespaces} returns the current setting.
     */
    void deadlockBreak(String namespace, boolean on) throws InterruptedException;

    /**
     * All sessions, in the order in which they were opened, with their client, their end, and the number of their leases and waiting
     * requests. The client reads a thousand at a time, so a longer list consists of several revisions. Works from any machine; with
     * access control, only administrators see the sessions of other users.
     */
    List<Result.SessionView> sessions(Consistency consistency) throws InterruptedException;

    /**
     * The leases and waiting requests of a session, in all namespaces, in the order of the requests. Waiting requests have their
     * position in the queue and what blocks them. INVALID_ARGUMENT if the session does not exist. The client reads at most a
     * thousand at a time. So a longer list consists of several revisions, and the result has the last one. Every client may call
     * this.
     */
    Result.SessionTrace sessionTrace(long session, Consistency consistency) throws InterruptedException;

    /** All settings of the cluster, linearizably, and how much of each limit is used, where this is known. */
    List<Result.SettingView> settings() throws InterruptedException;

    /** Changes settings, by name: all of them, or none if one is invalid. For settings that are on or off, use 1 and 0. */
    void changeSettings(Map<String, Long> settings) throws InterruptedException;

    /**
     * Raises the feature level of the cluster. It can't be lowered again, and older nodes that do not support it stop.
     * UNSUPPORTED, with the names of the nodes, if a node does not support the level or does not answer; INVALID_ARGUMENT if the
     * cluster has a higher level. {@link NodeStatus} has the cluster's level, and the levels that the nodes support.
     */
    void raiseLevel(int level) throws InterruptedException;

    /**
     * Ends the recovery after a loss of memory now; has no effect if there is none. <b>Two clients may then hold the same
     * lock</b>: one that has not reclaimed its lease counts on it until its session's ttl has passed. Tokens still grow.
     */
    void endRecoveryAcceptingOverlappingLocks() throws InterruptedException;

    /**
     * Writes a backup of the cluster: settings; namespaces with their elements, pools and pruning policies; and, with access control,
     * roles and their users. It contains no ephemeral elements, locks, claims, sessions or passwords. The elements of each namespace are
     * from one revision; its pools and policies are read just before. Flushes the stream, but does not close it.
     *
     * <p>The backup has a JSON object in each line. It contains values and names of users, so keep it secret.
     *
     * @return the number of saved objects, by kind
     * @throws WhatnotException PERMISSION_DENIED if this client may not read everything; VIEW_EXPIRED if writing a namespace took
     *     longer than a minute
     */
    Map<String, Long> backup(OutputStream out) throws IOException, InterruptedException;

    /**
     * Like {@link #backup}, but also works without a leader. If the request time-out passes and no node knows a leader, it saves
     * the data of the node with the highest revision, and the result says how old that may be. Rights are checked against that data.
     *
     * @throws WhatnotException also UNAVAILABLE if no node has data, or if a leader exists but does not answer
     */
    Saved backupNewest(OutputStream out) throws IOException, InterruptedException;

    /**
     * Restores a backup into this cluster, which may be new and empty. Overwrites existing data, and deletes nothing. Ttls start again.
     * Checks the whole file before it changes anything. If it fails, you can run it again. It leaves out what it can't write because of
     * locks, permissions or existing children, and reports this. Settings come last; until then, limits that are in the way are raised.
     *
     * <p>It first raises the tokens above those of the backup's cluster:
     * <ul>
     * <li>Servers begin 200 epochs above the backup's Raft term, because the old cluster may have run on after the backup. That is
     * too little only if it then had more than 200 elections and lost its memory, or if its own tokens were raised. A backup of
     * release 0.2 names no term, which counts as term 0.
     * <li>For the backup of an elastic cluster, servers add the 200 to the backup's epoch or to the epoch of the clock, whichever
     * is higher. Only 200 later takeovers, or a raise, can get beyond that.
     * <li>An elastic cluster that restores an elastic cluster's backup raises the tokens above the backup's epoch. A cluster that
     * began after the backup is above it already.
     * <li>A backup without a cluster id might be of this very cluster. So it raises the tokens only if the cluster has no lasting
     * values yet.
     * </ul>
     *
     * @param file a file of {@link #backup}
     * @throws IllegalArgumentException if the file is not a complete backup; the message names the line
     * @throws WhatnotException if the cluster refuses a line, which the message names. All lines before it are restored, and perhaps
     *     some after it
     */
    Restored restore(Path file) throws IOException, InterruptedException;

    /** Like {@link #restore(Path)}, and reports the number of each line that it sends, on the calling thread. */
    Restored restore(Path file, LongConsumer progress) throws IOException, InterruptedException;

    /**
     * Makes all later tokens of this cluster higher than a token of another cluster. If necessary, the nodes elect a leader
     * and begin an epoch, without a recovery: leases stay, watches read the state again, and clients get {@code onRecovered}.
     *
     * @throws IllegalArgumentException if the token is negative, or too close to the highest possible one
     */
    void raiseTokensAbove(long token) throws InterruptedException;

    /**
     * Vouches that no elastic instance runs which the instance at this client's first endpoint can't reach. That instance
     * then founds the cluster, or goes on without a majority. <b>If you are wrong, there can be two clusters</b>, which grant
     * the same locks. Needs no leader, and is not retried.
     *
     * @return the instance's name and what it did, in words
     * @throws WhatnotException CONDITION_FAILED if the instance refuses; UNSUPPORTED if the node is not elastic
     */
    String foundAcceptingTwoClusters() throws InterruptedException;

    /**
     * The result of a restore.
     *
     * @param counts the number of restored objects, by kind
     * @param notes texts about data that was left out and about tokens that may not have grown, with the reason and the solution
     * @param complete false if a part of the backup was left out because it can't be written; the notes name it
     */
    record Restored(Map<String, Long> counts, List<String> notes, boolean complete) {
        public Restored {
            counts = Collections.unmodifiableMap(new LinkedHashMap<>(counts));
            notes = List.copyOf(notes);
        }
    }

    /** The members of the cluster, from the state of the node that answers. Works without a leader. */
    List<Member> members() throws InterruptedException;

    /**
     * Adds a node as a voter. It is a learner until it has caught up, so a slow node does not delay the cluster. Before the call,
     * start the node with an empty data folder and {@code --join}.
     *
     * <p>All changes of members return when they are committed, which may take as long as a new node needs to catch up. So set
     * {@link NamespaceManager.Builder#requestTimeout} to a minute or more. You can safely repeat a change. While another voter
     * does not answer, or has lost its state and has not caught up, the leader delays a change, and refuses it after some time.
     *
     * @param raft the endpoint of the node for other nodes, host:port
     */
    void addMember(String raft) throws InterruptedException;

    /** Adds a node as a learner: it has all data and serves clients, but does not vote. See {@link #addMember}. */
    void addLearner(String raft) throws InterruptedException;

    /** Makes a learner a voter, when it has caught up. You can use a member's name or its endpoint for nodes. */
    void promote(String member) throws InterruptedException;

    /** Removes a member, which then stops. Its name and its endpoint for nodes can't be used again. */
    void removeMember(String member) throws InterruptedException;

    /** Replaces a voter, dead or alive, by a learner or a new node. See {@link #addMember} for new nodes. */
    void replaceMember(String member, String by) throws InterruptedException;

    /** Makes a voter the leader. Returns when it is the leader. */
    void transferLeadership(String to) throws InterruptedException;

    /**
     * A member.
     *
     * @param name its name, or its endpoint for nodes if the name is not known yet
     * @param endpoint its endpoint for clients; empty if it is not known yet
     * @param raft its endpoint for nodes
     * @param role voter, learner, or "not a member now" for a node that is only in the settings
     */
    record Member(String name, String endpoint, String raft, String role) {}
}
