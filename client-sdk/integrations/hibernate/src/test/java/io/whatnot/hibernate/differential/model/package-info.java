/** The kinds of mapping in Hibernate's user guide. */
@NullUnmarked
package io.whatnot.hibernate.differential.model;

import org.jspecify.annotations.NullUnmarked;
