/**
 * Hibernate's second-level cache on the protocol of coherent caches. {@link WhatnotBootstrap} installs the {@link CoherentRegionFactory}.
 *
 * <ul>
 *   <li><b>Reading.</b> Each {@link CachedRole} keeps its values in a {@link LocalRegion}. A session's {@link SessionContext} knows how old
 *       its view of the database can be, and keeps its loads until the commit.
 *   <li><b>Writing.</b> The context collects {@link Changes}, from Hibernate's calls, the {@link WriteListener}, the {@link StatementListener} and the
 *       {@link ForcedVersionListener}. The {@link ClusterLink} marks them in all processes before the commit, and releases them afterwards.
 * </ul>
 *
 * <p>It is compiled against Hibernate 6.6, and uses only what 7 has too.
 */
@Internal
@NullMarked
package io.whatnot.hibernate.internal;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
