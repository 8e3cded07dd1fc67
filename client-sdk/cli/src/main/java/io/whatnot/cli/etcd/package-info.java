/** Copies the keys of a running etcd, over etcd's JSON API on both sides. */
@NullMarked
@Internal
package io.whatnot.cli.etcd;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
