/**
 * Calls on their way to a node and back: which node to talk to, what is under way, and what is sent again after a failure.
 *
 * <p>Numbering commands and keeping the session alive belongs in {@code session}; gRPC belongs in {@code wire}.
 */
@NullMarked
package io.whatnot.client.internal.connection;

import org.jspecify.annotations.NullMarked;
