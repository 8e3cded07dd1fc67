/**
 * Compares random {@link Programs} on a {@link Side} with the cache and one without it. Programs find the fields of the model by
 * reflection, so a new kind of mapping needs only its classes and a line in {@link Family}.
 */
@NullUnmarked
package io.whatnot.hibernate.differential;

import org.jspecify.annotations.NullUnmarked;
