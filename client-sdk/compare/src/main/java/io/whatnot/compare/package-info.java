/**
 * {@code scripts/compare}: starts Whatnot and its peers, gives them the same loads in turns, and writes a table and a chart.
 * {@link io.whatnot.compare.CompareMain} only directs. The load of each system comes from its own JVM,
 * {@link io.whatnot.compare.ClientMain}, so that the clients share no heap and no compiled code.
 */
@NullMarked
package io.whatnot.compare;

import org.jspecify.annotations.NullMarked;
