/** How the SDK, which knows nothing of servers, gets a node of a cluster into the application's own process. */
@NullMarked
package io.whatnot.core.embedded;

import org.jspecify.annotations.NullMarked;
