/**
 * Watches that survive reconnects. Each resumes on any node, after the last revision that its listener received.
 *
 * <p>Watches need no session, so this package does not depend on {@code session} or {@code lease}.
 */
@NullMarked
package io.whatnot.client.internal.watch;

import org.jspecify.annotations.NullMarked;
