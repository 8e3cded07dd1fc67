/** {@code scripts/compare --etcd-api}: measures etcd and Whatnot with the same client and the same workloads. */
@NullMarked
package io.whatnot.compare.etcd;

import org.jspecify.annotations.NullMarked;
