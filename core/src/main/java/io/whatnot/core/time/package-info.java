/**
 * The clock and timer for all code outside the state machine, which tests can advance manually. Also measures the
 * processor time of the process, paces long writes, and runs tasks one at a time.
 */
@NullMarked
@Internal
package io.whatnot.core.time;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
