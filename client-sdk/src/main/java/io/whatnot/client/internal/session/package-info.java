/**
 * The client's session: it numbers commands, sends heartbeats, knows until when the session surely lasts, and
 * reclaims what the session held after the cluster has lost its state.
 *
 * <p>What users do with a single lease belongs in {@code lease}.
 */
@NullMarked
@Internal
package io.whatnot.client.internal.session;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
