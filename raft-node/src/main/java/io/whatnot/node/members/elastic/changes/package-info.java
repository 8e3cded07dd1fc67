/** Changes the members and keeps the record, which is the leader's part, and lets an instance leave. */
@NullMarked
@Internal
package io.whatnot.node.members.elastic.changes;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
