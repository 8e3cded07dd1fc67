/**
 * Clusters of real processes under faults: the program behind {@code scripts/faults}. {@link
 * io.whatnot.node.faults.FaultRun} is the frame of every run.
 *
 * <ul>
 *   <li>{@code servers} and {@code elastic} each start a kind of cluster, and cause its faults.
 *   <li>{@code clients} has the workloads, which write each request and answer into a history.
 *   <li>{@code checkers} judges these histories after the run.
 * </ul>
 *
 * <p>To add a fault, add a constant to {@code Fault} or {@code ElasticFault}, with a method that causes and ends it. To add a
 * workload, start a {@code Load} in {@code ClientProcess}, and give {@code Judgement} a checker for its lines.
 */
@NullMarked
package io.whatnot.node.faults;

import org.jspecify.annotations.NullMarked;
