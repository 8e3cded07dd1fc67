/** Tests of {@code io.whatnot.node.port.etcd.server}. */
@NullMarked
package io.whatnot.node.port.etcd.server;

import org.jspecify.annotations.NullMarked;
