/** Lets the SDK start a cluster node in the application's process without depending on server code. */
@NullMarked
package io.whatnot.core.embedded;

import org.jspecify.annotations.NullMarked;
