/**
 * Requests of clients, from the control stream to the proposer and back: decoding, checks, rate limits, and forwarding from a
 * follower to the leader.
 *
 * <p>Packing requests into log entries belongs in {@code leader}; answering queries belongs in {@code read}.
 */
@NullMarked
@Internal
package io.whatnot.core.engine.ingress;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
