/**
 * Shared value types: paths, locks, events, errors, and the sealed types of requests
 * ({@link io.whatnot.core.model.Command}, {@link io.whatnot.core.model.Query}) and answers
 * ({@link io.whatnot.core.model.Result}).
 *
 * <p>All types are immutable and validate their arguments on construction, so other code does not need to. This package
 * has no state, no threads, no I/O, and no dependency on any other package.
 */
@NullMarked
package io.whatnot.core.model;

import org.jspecify.annotations.NullMarked;
