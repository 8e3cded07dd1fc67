/** Serves etcd's methods by gRPC. */
@Internal
@NullMarked
package io.whatnot.node.etcd.grpc;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
