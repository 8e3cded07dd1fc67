/** Tests of {@code io.whatnot.node.port.etcd.grpc}. */
@NullMarked
package io.whatnot.node.port.etcd.grpc;

import org.jspecify.annotations.NullMarked;
