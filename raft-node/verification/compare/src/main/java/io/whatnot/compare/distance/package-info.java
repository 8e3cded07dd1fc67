/**
 * {@code scripts/compare --distance}: counts the round trips and the packets of single calls between hosts with a delay.
 * {@link io.whatnot.compare.distance.DistanceMain} directs, and each instance or client is a {@link io.whatnot.compare.distance.HostMain}.
 *
 * <p>The round trips are the median time of 15 calls, divided by the 40 ms of one round trip. So a tenth or two of them is processing. The
 * packets are all between the hosts, less those of an idle cluster, and without TCP's bare acknowledgements; they are uncertain by about four. All instances read each
 * cache, and each has a database of its own in memory. A server's client has a host of its own, and talks to the leader.
 */
@NullMarked
package io.whatnot.compare.distance;

import org.jspecify.annotations.NullMarked;
