/** Copies the keys of a running etcd, over etcd's JSON API on both sides. The command and its options are outside. */
@NullMarked
@Internal
package io.whatnot.cli.etcd;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
