/** What the text of a statement and the database's catalog tell of the tables that it changes. Spring's caches and Hibernate's share it. */
@NullMarked
@Internal
package io.whatnot.cache.internal.sql;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
