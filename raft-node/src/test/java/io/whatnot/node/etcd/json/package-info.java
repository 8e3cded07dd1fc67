/** Tests of {@code io.whatnot.node.etcd.json}. */
@NullMarked
package io.whatnot.node.etcd.json;

import org.jspecify.annotations.NullMarked;
