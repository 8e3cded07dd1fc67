/** Tests of {@code io.whatnot.node.port.etcd.json}. */
@NullMarked
package io.whatnot.node.port.etcd.json;

import org.jspecify.annotations.NullMarked;
