/** Recipes that users could also build on the library themselves, such as caches, leader election and kept elements. */
@NullMarked
package io.whatnot.client.internal.recipe;

import org.jspecify.annotations.NullMarked;
