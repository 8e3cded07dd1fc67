/**
 * The methods of etcd's v3 API. They check etcd's messages, turn them into calls of a {@link
 * io.whatnot.core.engine.keys.KeyService}, and answer with etcd's messages and error texts. Start at {@link
 * io.whatnot.node.port.etcd.EtcdMethods}. No class in this package knows a socket or a transport.
 *
 * <h2>The way of an etcd call</h2>
 *
 * <p>{@code core} knows keys, but nothing of etcd's messages.
 *
 * <ol>
 *   <li>The port's first bytes, or ALPN, decide between HTTP/1.1 and HTTP/2. There, the content type decides between
 *       gRPC and JSON. Both transports call the same {@code EtcdMethods}.
 *   <li>{@code KvRequests} checks a request in etcd's order, and turns it into a {@code KeyCommand} or
 *       {@code KeyQuery}.
 *   <li>{@code KeyService} passes it to {@code DirectCalls}, the way into the engine without frames. A command has no
 *       session, so it is sent again only if it had no effect, and its caller still waits.
 *   <li>{@code KeyOperations} decides all conditions, checks locks, and then changes the {@code KeySpace} and its
 *       {@code KeyHistory}.
 *   <li>{@code KeyWatchHub} serves watches from that history, and encodes each change once.
 * </ol>
 *
 * <p>{@code KeyTree} shows keys to native clients. Their events are built only when a native watch needs them
 * ({@code RecentKeyRevisions}).
 */
@Internal
@NullMarked
package io.whatnot.node.port.etcd;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
