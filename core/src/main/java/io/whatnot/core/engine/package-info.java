/**
 * The parts of a node around its state machine. {@link io.whatnot.core.engine.Engine} connects them.
 *
 * <p>A request passes through {@code ingress} and, on the leader, {@code leader}, into the log. Every node applies the
 * entry. The answer goes back by {@code ingress}, and events go out by {@code watch} and {@code keys}. Reads are
 * answered by {@code read}.
 *
 * <p>No part depends on a transport or a consensus protocol, or has its own clock, so a simulation can run them all on
 * one thread.
 *
 * <h2>The way of a lock</h2>
 *
 * <p>Other commands take the same way, without a {@code LeaseTicket}.
 *
 * <ol>
 *   <li>{@code ClientLeaseRequest} creates the command. If {@code CachedLeases} has the lease, a {@code LeaseUse}
 *       begins, and nothing is sent. Otherwise a {@code LeaseAsk} waits in a {@code LeaseLine}, or creates a
 *       {@code LeaseTicket}, which tracks the request until it is granted, refused or withdrawn.
 *   <li>{@code SessionKeeper} opens a session if there is none, and gives the request a sequence number.
 *       {@code RequestSender} records the time, sends the request, and keeps it until the answer arrives, even over
 *       several connections. {@code Connections} chooses the node, and leaves a silent one.
 *   <li>The wire is {@code GrpcStreams} and {@code ClientServer}, or {@code InProcessWire}. An {@code Outbox} packs the
 *       requests of many threads into one frame.
 *   <li>{@code ControlHub} accepts the request if the connection is attached to its session. {@code RequestHandler}
 *       decodes and checks it. A follower forwards it to the leader with {@code LeaderLink}.
 *   <li>On the leader, the {@code LeaderTerm} takes it. {@code TtlSharing} holds back the answer to a new session until
 *       the disks cover its ttl. {@code MemoryLimit} and {@code Admission} apply the limits of heaps and rates.
 *   <li>{@code Proposer} combines requests into one entry, and {@code ClusterClock} adds the time.
 *   <li>{@code RaftLog} or {@code DirectLog} replicates the entry. A follower acknowledges it once it is in its log.
 *   <li>On every node, {@code Applier} passes the entry to {@code NamespaceStateMachine.apply}. This fires the
 *       deadlines that are due, and executes each request that has no answer yet. {@code LeaseCommands} asks
 *       {@code Locks}, and grants the lock, queues the request or refuses it. {@code Recalls} marks the cached leases
 *       in its way.
 *   <li>The leader sends the answer with the entry's time. A follower that has applied the entry sooner gives its own
 *       answer ({@code EarlyAnswers}). If the request was queued, a later entry grants it. Then
 *       each node <i>pushes</i> the grant to the connections that are attached to the session.
 *   <li>{@code RequestSender} passes the times of request and answer to the session's {@code TimeBound}, which computes
 *       how long the client may trust the lease. {@code CallbackExecutor} completes the caller's future.
 * </ol>
 */
@NullMarked
@Internal
package io.whatnot.core.engine;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
