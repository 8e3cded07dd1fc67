/** The listener for etcd's clients: TLS, and the choice between gRPC and JSON for each connection. */
@Internal
@NullMarked
package io.whatnot.node.port.etcd.server;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
