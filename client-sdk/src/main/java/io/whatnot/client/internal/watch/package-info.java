/**
 * Watches that go on over reconnects: each resumes after the last revision that its listener was given, on any node.
 *
 * <p>Watches need no session, so nothing here knows {@code session} or {@code lease}.
 */
@NullMarked
package io.whatnot.client.internal.watch;

import org.jspecify.annotations.NullMarked;
