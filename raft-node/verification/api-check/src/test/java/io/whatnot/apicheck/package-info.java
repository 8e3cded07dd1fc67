/** Checks of the built jars: what they show to users, and whether they still have the API of each release. */
@NullMarked
package io.whatnot.apicheck;

import org.jspecify.annotations.NullMarked;
