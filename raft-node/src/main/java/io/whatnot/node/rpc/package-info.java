/** The node's gRPC server for clients. */
@NullMarked
package io.whatnot.node.rpc;

import org.jspecify.annotations.NullMarked;
