/** Tests of {@code io.whatnot.node.etcd.port}. */
@NullMarked
package io.whatnot.node.etcd.port;

import org.jspecify.annotations.NullMarked;
