/** The link to the cluster: what it learns of a write, and how a writer waits for the other processes. */
@Internal
@NullMarked
package io.whatnot.hibernate.internal.cluster;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
