/**
 * Hibernate's second-level cache on the protocol of coherent caches. {@link WhatnotBootstrap} installs the {@link CoherentRegionFactory}.
 *
 * <ul>
 *   <li>{@code admission} decides what may be stored, and {@code invalidation} knows what a write outdates.
 *   <li>{@code cluster} marks the changes of a transaction in all processes before its commit, and releases them afterwards.
 *   <li>{@code session} sees the statements, and keeps a transaction's changes and loads until its end.
 *   <li>{@code region} has the values.
 *   <li>{@code stale} verifies a served entity before it is written.
 * </ul>
 *
 * <p>It is compiled against Hibernate 6.6, and uses only what 7 has too.
 */
@Internal
@NullMarked
package io.whatnot.hibernate.internal;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
