/**
 * Serves etcd's methods by gRPC, directly on Netty's HTTP/2 codec. etcd's clients open a stream for each call, so the
 * transport is most of a call's cost. grpc-java does much work for a stream, and has no supported way to share a port
 * with JSON.
 */
@Internal
@NullMarked
package io.whatnot.node.port.etcd.grpc;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
