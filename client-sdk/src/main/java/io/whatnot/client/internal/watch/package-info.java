/**
 * Watches that survive reconnects. Each resumes on any node, after the last revision that its listener received.
 *
 * <p>Watches need no session, so this package does not depend on {@code session} or {@code lease}.
 */
@NullMarked
@Internal
package io.whatnot.client.internal.watch;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
