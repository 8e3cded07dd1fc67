/**
 * Shared value types: paths, locks, events, errors, and the sealed types of requests
 * ({@code Command}, {@code Query}) and answers ({@link io.whatnot.core.model.Result}). Requests and log entries are not
 * API: they are marked {@link io.whatnot.core.annotation.Internal}.
 *
 * <p>All types are immutable and validate their arguments on construction, so other code does not need to. This package
 * has no state, no threads, no I/O, and no dependency on any other package but the marks.
 */
@NullMarked
@PublicApi
package io.whatnot.core.model;

import io.whatnot.core.annotation.PublicApi;
import org.jspecify.annotations.NullMarked;
