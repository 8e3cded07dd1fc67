/** The node's gRPC server for clients. */
@NullMarked
@Internal
package io.whatnot.node.port.rpc;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
