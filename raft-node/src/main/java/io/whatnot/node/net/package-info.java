/** Listeners with connection limits, and connections to other nodes. */
@NullMarked
package io.whatnot.node.net;

import org.jspecify.annotations.NullMarked;
