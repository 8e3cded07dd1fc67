/** Serves etcd's methods by gRPC, and passes the other requests of HTTP/2 on. */
@Internal
@NullMarked
package io.whatnot.node.port.etcd.grpc;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
