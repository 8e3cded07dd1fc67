/**
 * The client processes of a run, and their workloads.
 *
 * <p>The clients use registers, transactions, leases, pools, watches, caches, pruning and rate limits. With {@code
 * --secure}, their rights also change. {@code --etcd} adds the simulation's etcd clients, over gRPC. All record each
 * request and answer, and checkers compare these histories with the invariants.
 *
 * <p>One session closes leases, and another at once tries them or writes there (I31).
 *
 * <p>Each client also keeps a watch, a cache, subscribers of a multiplexer, a kept element, a candidacy and a lease
 * open for its whole life. It tries them after each fault of silence, addresses or credentials, and at the end. Each must work
 * within 30 s, and only the lease may end. Its session has the default ttl, and must outlast the faults of {@code
 * silence} and {@code address}. The bodies of two leaders must never work at once.
 *
 * <p><b>Cached leases</b> have workloads of their own, on paths that are quiet enough for hits: uses and locks beside
 * ordinary leases and changes (C1), idle leases that another session needs (C2), nested uses that deadlock (C3), and
 * coherent caches over a file that all clients map (C4), also with writers that end too early (C5). Their operations are counted apart. A run with 20,000 other
 * operations fails if it lacks hits, recalls, deadlocks or updates.
 */
@NullMarked
package io.whatnot.node.faults.clients;

import org.jspecify.annotations.NullMarked;
