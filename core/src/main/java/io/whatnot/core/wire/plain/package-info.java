/**
 * Plain frames: a shortcut for the messages of a gRPC stream, on the same connection.
 *
 * <p>gRPC opens and ends each stream, so TLS, tokens, errors and keep-alives are its own. Only the messages pass it by.
 * They travel as frames of an HTTP/2 extension (RFC 9113, section 5.5), which a {@link
 * io.whatnot.core.wire.plain.PlainConnection} takes out before gRPC's decoder. A client offers the extension by a setting.
 * Proxies ignore that, and their streams stay with gRPC.
 *
 * <p>A connection of their own would need its own TLS, name look-up, logins, pings and fall-back.
 *
 * <p>This is the only package of the module that uses Netty. The SDK and the node bring it.
 *
 * <h2>The format</h2>
 *
 * <ol>
 *   <li>The client adds the setting {@code 0xf1a7} with the value 1 to its first SETTINGS frame. A node that sends
 *       entries on the connection uses the value 3.
 *   <li>It opens a stream by gRPC, with the header {@code whatnot-plain}. The value is a decimal number of 32 bits that
 *       no other open stream of the connection has.
 *   <li>A node that has seen both sends a <i>receipt</i>, and sends all its messages of that stream as plain frames.
 *       Without a receipt, the stream is an ordinary one. Proxies that read HTTP/2 don't pass settings on.
 *   <li>After the first receipt, the client sends no more messages by gRPC. It waits for a receipt that counts all that
 *       it has sent so, and then sends plain frames.
 * </ol>
 *
 * <p>A plain frame has the header of HTTP/2, with the number of step 2 in place of the stream's id. Type {@code 0xf1}
 * contains one whole protobuf message. Type {@code 0xf2} is a receipt, and contains the count in eight bytes, the
 * highest first. HTTP/2's windows and its largest frame do not apply, but the limits for a message do. A frame for a
 * stream that is not open is skipped. The stream ends by gRPC, as usual.
 */
@NullMarked
@Internal
package io.whatnot.core.wire.plain;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
