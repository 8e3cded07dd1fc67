/** Finds the leader, and stays in touch with it. */
@NullMarked
@Internal
package io.whatnot.node.members.elastic.search;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
