/** Founds a cluster, or lets it go on without a majority. */
@NullMarked
@Internal
package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
