/**
 * The methods of etcd's v3 API. They check etcd's messages, turn them into calls of a {@link
 * io.whatnot.core.engine.keys.KeyService}, and answer with etcd's messages and error texts. Start at {@link
 * io.whatnot.node.port.etcd.EtcdMethods}. No class in this package knows a socket or a transport.
 */
@Internal
@NullMarked
package io.whatnot.node.port.etcd;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
