/**
 * What a node does as the leader: it admits requests, batches them into entries, keeps cluster time, and proposes an
 * entry when a deadline has passed. {@link io.whatnot.core.engine.leader.Leadership} opens a {@link
 * io.whatnot.core.engine.leader.LeaderTerm} for each term that this node leads, and that object owns all the rest.
 *
 * <p>This package does not depend on client streams.
 *
 * <p>The term's duties run one at a time on a {@code TermLoop}, and need no locks. They begin an epoch or access
 * control, append ticks, and ask the other nodes for their levels, ttls and memory. The loop drops timers and late
 * answers once the term is over. In a cluster, its tasks and timers run on the log's loop. Requests go to the
 * {@code Proposer} directly, on the loop that has read them.
 *
 * <p>An entry waits a moment for more requests ({@code Linger}), although entries are cheap. Busy clients then share
 * entries, and get more locks through.
 *
 * <p>A term's object ends with the lead, and its clock, its queue of requests and its rate limits end with it. So
 * nothing has to be reset for a later term.
 */
@NullMarked
@Internal
package io.whatnot.core.engine.leader;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
