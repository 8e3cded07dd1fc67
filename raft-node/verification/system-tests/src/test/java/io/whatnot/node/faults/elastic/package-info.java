/**
 * Runs with elastic instances that come and go.
 *
 * <p>With {@code record}, the script plays a platform that has a record and proves deaths,
 * sometimes late. With {@code dns}, it keeps a true hosts file, and {@code trustAfter} is 8 s. Overlapping faults
 * scale to zero and up to {@code MAX}, roll, kill any share of the voters, pause for up to a minute, split the
 * network, and make the platform slow, stale or silent.
 *
 * <p>After each round a client must write within 40 s, or 70 s if a majority may have crashed. Only then may the epoch
 * or the cluster id change. Five instances, or all if there are fewer, must vote again. A leave during a pause, a
 * partition or a fault of the platform counts as a crash. With {@code dns}, tokens may fall if all instances end while
 * the epoch is ahead of the clock, so the script then spares a voter.
 *
 * <p>With {@code jdbc}, a fence that has run out counts as the crash of a majority; {@code FenceExpiry} has the rule. If a
 * round only ends and starts instances, and a voter survives, the data from before the round must be there.
 * Each instance reaches its database through HikariCP and a proxy that refuses, stalls, delays, resets and fails over silently.
 *
 * <p>The faults of the group {@code table} empty and copy the table. Those of {@code host} leave instances a tenth of the time,
 * or fill their heaps.
 */
@NullMarked
package io.whatnot.node.faults.elastic;

import org.jspecify.annotations.NullMarked;
