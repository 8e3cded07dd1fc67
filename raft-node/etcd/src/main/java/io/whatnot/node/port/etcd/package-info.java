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
 *
 * <h2>Rare cases that differ from etcd 3.5</h2>
 *
 * <ul>
 *   <li>A negative revision means the current one, also in a Txn. A watch that starts there gets "compacted".
 *   <li>A sort target without an order sorts the whole range, not only the first keys. Keys that compare as equal are in byte order.
 *   <li>In a Txn, every overlap of a put and a delete is a {@code duplicate key}. Unknown sort options and comparisons are refused.
 *   <li>An event at the compacted revision has its {@code prev_kv}, and a stream of watches ends when its token expires.
 *   <li>A request for progress waits for watches that are behind. It gets no answer while a watch starts at a future revision. As in
 *       etcd 3.6, {@code progress_notify} sends nothing before the watch's first revision exists.
 *   <li>A waiter of Lock or Campaign fails as soon as its key lease ends. A second call with the same key lease puts the key again.
 *       Errors keep their gRPC code.
 *   <li>MemberList and Status answer from the node's own knowledge.
 *   <li>Errors in JSON have the fields of both old and new builds of etcd. A stream of watches in JSON ends when the request's body has
 *       ended and its last watch is cancelled. Malformed messages and misspelt enums are refused in our own words.
 * </ul>
 */
@Internal
@NullMarked
package io.whatnot.node.port.etcd;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
