/** What is built on the rest of the library, as users could build it: caches, leadership, elements that are kept, and the like. */
@NullMarked
package io.whatnot.client.internal.recipe;

import org.jspecify.annotations.NullMarked;
