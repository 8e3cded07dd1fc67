/**
 * Runs with three or five servers, and one fault after another.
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
 * <p>After each fault, a client must be able to write again, and no process may have ended by itself.
 */
@NullMarked
package io.whatnot.node.faults.servers;

import org.jspecify.annotations.NullMarked;
