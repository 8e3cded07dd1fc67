/** Serves etcd's methods as JSON over HTTP/1.1, with the routes for version and health. */
@Internal
@NullMarked
package io.whatnot.node.port.etcd.json;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
