/** How each system locks, writes, reads and watches, through its own client library. */
@NullMarked
package io.whatnot.compare.clients;

import org.jspecify.annotations.NullMarked;
