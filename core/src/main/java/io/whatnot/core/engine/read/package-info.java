/**
 * Answers to queries on any node: waiting until the node's state is new enough, and keeping an old state for later pages.
 *
 * <p>Nothing here changes the state or knows the streams of clients.
 */
@NullMarked
@Internal
package io.whatnot.core.engine.read;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
