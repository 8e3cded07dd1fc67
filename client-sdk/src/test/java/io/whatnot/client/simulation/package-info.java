/**
 * Real clients of a simulated cluster of real engines: see {@link io.whatnot.core.testing.simulation}. A seed draws what
 * clients do and what befalls them, the nodes and the wires; {@link io.whatnot.client.simulation.Simulator} runs it.
 * {@link io.whatnot.client.simulation.RecoverySimulator} runs the seed's quiet world, with one fault at a time.
 *
 * <p>A seed runs three worlds. The <b>busy world</b> has 3 or 5 nodes, 2 to 5 clients, 2,000 steps and at least 20
 * faults, which overlap:
 *
 * <ul>
 *   <li>Leaders change, replicas lag, and nodes restart from snapshots. The simulated log keeps Raft's guarantees, and
 *       does everything else that Raft allows.
 *   <li>Streams are delayed, break in one or both directions, or have slow readers.
 *   <li>Connections swallow their bytes while new ones work. As in gRPC, the streams to one endpoint share a
 *       connection until it is replaced.
 *   <li>A node returns at another address, and a node of another cluster takes the old one. Learners leave for ever.
 *       Credentials are late.
 *   <li>Processes pause and die, machines are suspended, and clocks drift or jump. Where the drift is larger than
 *       allowed, checks that compare two machines' clocks are off.
 *   <li>A command throws an exception. Operators revoke leases, end sessions and drop namespaces.
 * </ul>
 *
 * <p>At the end all faults stop. The cluster must work again, and no resources may remain.
 *
 * <p>The <b>quiet world</b> checks recovery (I23) with the default ttl. It has two faults, one after the other. These
 * include a cluster that is created anew, and another cluster of the same name at a node's address. Its clients are
 * <i>applications</i>. Each holds a lock, and some also keep a watch, caches, a multiplexer with slow subscribers, a
 * kept element and a candidacy open. Half of the busy worlds have such applications too. {@code --steps 0} leaves out
 * the busy world.
 *
 * <p>In the <b>forgetful world</b> (I24), sessions with several ttls come and go. Then the cluster loses its memory,
 * or all disks but one, while holders are cut off and rivals ask for their locks. The survivor may have been away, or
 * be catching up.
 *
 * <p>{@code --etcd} runs another world instead (I25 to I29). Clients read, write, watch and lock keys as etcd's
 * clients do, while a native client locks a prefix. Faults overlap, and two of three seeds lose their memory or disks.
 *
 * <p>{@code --caching} runs the <b>caching world</b> instead (C1 to C5, I31). In each client, several owners take cached and
 * plain leases, nest them, write under them, and sometimes never close them. Each client also has a coherent cache of a
 * database with slow loads, and a second one whose writers always fail. A storm of faults, which can include a loss of memory, is followed by a quiet time. In
 * that time, each wait and each refusal needs a cause in the application's calls. Then clients close leases over slow links,
 * and others at once ask for the same paths. A last storm meets a cache whose writers
 * mark their commits, some of which fail, outlast their marks, or are never reported. A run of 100 seeds or more fails if
 * one of the events that it counts never happened.
 *
 * <p>In all worlds, an error in a client's log is a violation. The body of a leader runs on a real thread, and the
 * simulation waits while that thread runs.
 */
@NullMarked
package io.whatnot.client.simulation;

import org.jspecify.annotations.NullMarked;
