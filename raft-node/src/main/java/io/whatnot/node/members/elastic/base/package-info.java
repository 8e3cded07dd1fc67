/** What all parts of an instance share: its own state, its view of the others, and the record. */
@NullMarked
@Internal
package io.whatnot.node.members.elastic.base;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
