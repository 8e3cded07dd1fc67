/** {@code scripts/compare-etcd}: measures etcd and Whatnot with the same client and the same workloads. */
@NullMarked
package io.whatnot.node.etcd.speed;

import org.jspecify.annotations.NullMarked;
