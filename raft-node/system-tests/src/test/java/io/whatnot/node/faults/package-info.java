/**
 * Clusters of real processes under faults: a network that can be cut, a schedule of faults drawn from a seed, clients in
 * processes of their own that write down what they do, and checkers that judge it afterwards. {@link
 * io.whatnot.node.faults.FaultsMain} is the program; docs/testing.md tells how to run it.
 *
 * <p>Each process has its own hosts file, and its JVM caches an address for 1 s. The groups of faults are:
 *
 * <ul>
 *   <li>{@code kill}: {@code kill -9} of the leader, a follower, a minority, all but one node, or all nodes.
 *   <li>{@code leader}: the leader stops, is paused or is moved, again and again.
 *   <li>{@code members}: a new node replaces another.
 *   <li>{@code pause}: SIGSTOP of the leader, a follower or a majority.
 *   <li>{@code client}: a client is killed, paused or disconnected while it waits for and holds leases.
 *   <li>{@code partition}: two halves, an isolated leader, one direction only, a ring, a bridge.
 *   <li>{@code delay}: delays of up to 500 ms, packet loss, broken connections.
 *   <li>{@code metadata}: a node starts with old metadata, or can't write its metadata.
 *   <li>{@code silence}: the connections of clients, between nodes, or both, swallow all bytes for good; new
 *       connections work.
 *   <li>{@code address}: a node returns at another address; a node of another cluster, with another name or only
 *       another id, takes its address.
 *   <li>{@code credentials}: for some seconds, the clients' tokens are late or expired. Only with {@code --secure}.
 * </ul>
 *
 * <p>The clients use registers, transactions, leases, pools, watches, caches, pruning and rate limits. With {@code
 * --secure}, their rights also change. {@code --etcd} adds the simulation's etcd clients, over gRPC. All record each
 * request and answer, and checkers compare these histories with the invariants. After each fault, a client must be
 * able to write again, and no process may have ended by itself.
 *
 * <p>Each client also keeps a watch, a cache, subscribers of a multiplexer, a kept element, a candidacy and a lease
 * open for its whole life. It tries them after each fault of the last three groups, and at the end. Each must work
 * within 30 s, and only the lease may end. Its session has the default ttl, and must outlast the faults of {@code
 * silence} and {@code address}. The bodies of two leaders must never work at once.
 *
 * <p><b>Cached leases</b> have workloads of their own, on paths that are quiet enough for hits: uses and locks beside
 * ordinary leases and changes (C1), idle leases that another session needs (C2), nested uses that deadlock (C3), and
 * coherent caches over a file that all clients map (C4), also with writers that end too early (C5). Their operations are counted apart. A run with 20,000 other
 * operations fails if it lacks hits, recalls, deadlocks or updates.
 *
 * <p><b>Elastic members.</b> With {@code record}, the script plays a platform that has a record and proves deaths,
 * sometimes late. With {@code dns}, it keeps a true hosts file, and {@code trustAfter} is 8 s. Overlapping faults
 * scale to zero and up to {@code MAX}, roll, kill any share of the voters, pause for up to a minute, split the
 * network, and make the platform slow, stale or silent.
 *
 * <p>After each round a client must write within 40 s, or 70 s if a majority may have crashed. Only then may the epoch
 * or the cluster id change. Five instances, or all if there are fewer, must vote again. A leave during a pause, a
 * partition or a fault of the platform counts as a crash. With {@code dns}, tokens may fall if all instances end while
 * the epoch is ahead of the clock, so the script then spares a voter.
 */
@NullMarked
package io.whatnot.node.faults;

import org.jspecify.annotations.NullMarked;
