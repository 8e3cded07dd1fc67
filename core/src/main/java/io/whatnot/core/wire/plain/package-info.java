/**
 * Plain frames: a shortcut for the messages of a gRPC stream, on the same connection.
 *
 * <p>gRPC opens and ends each stream, so TLS, tokens, errors and keep-alives are its own. Only the messages pass it by.
 * They travel as frames of an HTTP/2 extension (RFC 9113, section 5.5), which a {@link
 * io.whatnot.core.wire.plain.PlainConnection} takes out before gRPC's decoder. A client offers the extension by a setting.
 * Older nodes and proxies ignore that, and their streams stay with gRPC. docs/protocol.md has the format.
 *
 * <p>This is the only package of the module that uses Netty. The SDK and the node bring it.
 */
@NullMarked
@Internal
package io.whatnot.core.wire.plain;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
