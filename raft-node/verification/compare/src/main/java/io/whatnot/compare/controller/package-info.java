/** {@code scripts/compare --controller}: the starts of {@code Peers.directory}, and the calls that controllers use. */
@NullMarked
package io.whatnot.compare.controller;

import org.jspecify.annotations.NullMarked;
