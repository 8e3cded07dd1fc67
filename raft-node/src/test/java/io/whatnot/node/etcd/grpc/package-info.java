/** Tests of {@code io.whatnot.node.etcd.grpc}. */
@NullMarked
package io.whatnot.node.etcd.grpc;

import org.jspecify.annotations.NullMarked;
