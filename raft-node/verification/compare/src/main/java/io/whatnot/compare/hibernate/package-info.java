/**
 * The comparison of second-level caches, behind {@code scripts/compare --hibernate}.
 *
 * <p>{@link HibernateMain} directs. Each {@link Provider} has its own JVM, {@link ServiceMain}, with the three instances of a
 * {@link Service}. The JVMs take turns in each {@link Scenario}, and share one PostgreSQL. Afterwards a new JVM of each provider runs the
 * {@link Export}.
 */
@NullMarked
package io.whatnot.compare.hibernate;

import org.jspecify.annotations.NullMarked;
