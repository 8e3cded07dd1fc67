/** Transports to a node: gRPC over Netty, or in-process calls. */
@NullMarked
package io.whatnot.client.internal.wire;

import org.jspecify.annotations.NullMarked;
