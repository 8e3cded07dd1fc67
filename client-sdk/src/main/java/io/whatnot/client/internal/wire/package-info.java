/** Transports to a node: gRPC over Netty, or in-process calls. */
@NullMarked
@Internal
package io.whatnot.client.internal.wire;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
