/** Who a client is, by its token or password, and what is kept of users and of what they do. */
@NullMarked
package io.whatnot.node.access;

import org.jspecify.annotations.NullMarked;
