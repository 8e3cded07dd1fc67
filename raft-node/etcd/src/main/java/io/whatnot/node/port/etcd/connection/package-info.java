/** What gRPC and JSON share: the life of a call, its credentials, and the bounds on a client's memory. */
@Internal
@NullMarked
package io.whatnot.node.port.etcd.connection;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
