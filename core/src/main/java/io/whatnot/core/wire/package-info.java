/**
 * Transports frames between clients and nodes: over gRPC between processes, or by direct calls within a process. Each
 * end sends to a {@link io.whatnot.core.wire.FrameStream} and receives through a
 * {@link io.whatnot.core.wire.FrameListener}.
 */
@NullMarked
package io.whatnot.core.wire;

import org.jspecify.annotations.NullMarked;
