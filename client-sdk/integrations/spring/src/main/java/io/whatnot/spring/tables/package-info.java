/**
 * Lets Spring's caches follow their tables. {@link DataSourceWrapper} gives each connection a {@link ConnectionListener}, which sees its
 * statements and the ends of its transactions. {@link SqlScan} finds the tables of a statement, {@link Schema} knows their cascades, and
 * {@link TableCaches} the caches. {@link TableGuard} checks the reads of a cache against what their thread has done.
 */
@NullMarked
@Internal
package io.whatnot.spring.tables;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
