/**
 * Delivers calls to nodes: chooses the node, tracks calls in flight, and resends them after a failure.
 *
 * <p>Numbering commands and keeping the session alive belongs in {@code session}; gRPC belongs in {@code wire}.
 */
@NullMarked
@Internal
package io.whatnot.client.internal.connection;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
