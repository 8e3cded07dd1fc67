/** Recipes that users could also build on the library themselves, such as caches, leader election and kept elements. */
@NullMarked
@Internal
package io.whatnot.client.internal.recipe;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
