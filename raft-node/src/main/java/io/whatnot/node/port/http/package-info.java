/**
 * A node's HTTP interface: health checks, metrics, a JSON API, and the console, which uses that API. They all work
 * without a leader, and report when there is none.
 */
@NullMarked
@Internal
package io.whatnot.node.port.http;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
