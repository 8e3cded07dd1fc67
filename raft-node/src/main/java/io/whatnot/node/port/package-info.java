/** The ports of a node. That of etcd's API is a module of its own, and this package has what it and the node know of each other. */
@Internal
@NullMarked
package io.whatnot.node.port;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
