/** Tests of {@code io.whatnot.node.access}. */
@NullMarked
package io.whatnot.node.access;

import org.jspecify.annotations.NullMarked;
