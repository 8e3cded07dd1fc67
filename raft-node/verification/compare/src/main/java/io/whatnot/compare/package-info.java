/**
 * {@code scripts/compare}: starts Whatnot and its peers, gives them the same loads in turns, and writes a table and a chart.
 * {@link io.whatnot.compare.CompareMain} only directs. The load of each system comes from its own JVM,
 * {@link io.whatnot.compare.ClientMain}, so that the clients share no heap and no compiled code.
 *
 * <p>First each system runs alone, as a new cluster with a new client JVM. Its hand-overs in the seconds 18 to 22 of
 * this load count as "20 s after the start". Another new cluster serves one worker for the row of the first 20 s. Then
 * all start again, and each takes locks for 40 s. Rows that run other code get a further warm-up: 6 s of hand-overs and
 * of {@code @Cacheable}, 40 s of cached locks and 15 s of updates. For each row they take turns of 0.5 s: at least two
 * rounds of warm-up, and five to eleven that count.
 *
 * <h2>The locks</h2>
 *
 * <ul>
 *   <li>Whatnot's {@code close()} does not wait for the release. So each turn ends with a wait for all releases, and that time counts.
 *   <li>Elastic instances use {@code lease(path)}. Three of them run with Java's default flags, and the workers are in
 *       a follower.
 *   <li>etcd's lock service is called through jetcd.
 *   <li>In ZooKeeper a lock is an ephemeral node, and hand-overs use Curator's {@code InterProcessMutex}. Its 1,000
 *       watchers have 1,000 connections; in etcd and Whatnot they share three.
 *   <li>Hazelcast CP has {@code FencedLock}, and reads {@code IAtomicReference}s. It may have 1,000 uncommitted entries
 *       instead of 100.
 *   <li>Redis gets {@code SET NX PX} and a script, through Lettuce 6.8.1. A waiting worker tries again after 1 to 5 ms.
 *   <li>Redisson 3.52.0 has {@code RLock}. As with Redis, the last holder may pass waiting workers; that counts as a
 *       hand-over.
 *   <li>PostgreSQL has one server without fsync. An advisory lock keeps a connection of its pool while it is held. In the table, a lock
 *       is a row with the time of its end, as with ShedLock, and takes one statement to lock and one to release.
 * </ul>
 */
@NullMarked
package io.whatnot.compare;

import org.jspecify.annotations.NullMarked;
