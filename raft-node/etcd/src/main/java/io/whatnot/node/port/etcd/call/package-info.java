/**
 * What the methods of etcd's API and their transports know of each other. A transport knows only a table of {@link
 * io.whatnot.node.port.etcd.call.EtcdMethod}s, and a method knows only its {@link io.whatnot.node.port.etcd.call.EtcdCall}.
 */
@Internal
@NullMarked
package io.whatnot.node.port.etcd.call;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
