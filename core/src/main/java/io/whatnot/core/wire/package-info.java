/**
 * Transports frames between clients and nodes: over gRPC between processes, or by direct calls within a process. Each
 * end sends to a {@link io.whatnot.core.wire.FrameStream} and receives through a
 * {@link io.whatnot.core.wire.FrameListener}.
 */
@NullMarked
@Internal
package io.whatnot.core.wire;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
