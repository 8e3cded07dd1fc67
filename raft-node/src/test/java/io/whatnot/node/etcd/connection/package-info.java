/** Tests of {@code io.whatnot.node.etcd.connection}. */
@NullMarked
package io.whatnot.node.etcd.connection;

import org.jspecify.annotations.NullMarked;
