/**
 * What all parts of the engine share: the interface of the log, answers, counters, the heap's budget, and the gate that
 * is closed until access control has begun.
 */
@NullMarked
@Internal
package io.whatnot.core.engine.base;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
