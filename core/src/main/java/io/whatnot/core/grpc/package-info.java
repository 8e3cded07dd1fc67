/// gRPC on Netty's HTTP/2 codec, for clients and servers. It follows the specification "gRPC over HTTP/2", and knows no
/// service: a method is a path, and a message is protobuf.
///
/// - A server installs a [io.whatnot.core.grpc.ServerConnection] on each socket, with a [io.whatnot.core.grpc.Service].
/// - A client makes its calls on a [io.whatnot.core.grpc.GrpcChannel], which connects and reconnects to one server.
///
/// The event loop of a connection owns all its state, and calls all listeners. So there are no locks, and a listener
/// must not block. A method that other threads may call says so.
///
/// This is the only package of the module that uses Netty, which the SDK and the node bring. It must work with Netty
/// 4.1 too.
@NullMarked
@Internal
package io.whatnot.core.grpc;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
