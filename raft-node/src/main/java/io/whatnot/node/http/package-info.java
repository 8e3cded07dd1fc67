/**
 * What a node serves by HTTP: health checks, metrics, an API in JSON, and the console, which uses that API. All of it works without a leader,
 * and says so.
 */
@NullMarked
package io.whatnot.node.http;

import org.jspecify.annotations.NullMarked;
