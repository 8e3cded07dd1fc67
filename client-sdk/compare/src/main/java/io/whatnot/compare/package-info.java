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
 */
@NullMarked
package io.whatnot.compare;

import org.jspecify.annotations.NullMarked;
