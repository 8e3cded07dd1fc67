/**
 * A node's HTTP interface: health checks, metrics, a JSON API, and the console, which uses that API. They all work
 * without a leader, and report when there is none.
 */
@NullMarked
package io.whatnot.node.http;

import org.jspecify.annotations.NullMarked;
