/** Tests of {@code io.whatnot.node.port.etcd.connection}. */
@NullMarked
package io.whatnot.node.port.etcd.connection;

import org.jspecify.annotations.NullMarked;
