/**
 * The way into a key namespace: {@link io.whatnot.core.engine.keys.KeyService} for calls, and the watches of keys. Nothing
 * here knows a socket or etcd's messages, so the simulation runs all of it.
 */
@Internal
@NullMarked
package io.whatnot.core.engine.keys;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
