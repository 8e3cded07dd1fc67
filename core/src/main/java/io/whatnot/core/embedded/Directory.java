package io.whatnot.core.embedded;

import io.whatnot.core.platform.Platform;
import io.whatnot.core.wire.CurrentSecret;
import java.io.IOException;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * A platform that knows no processes, so the instances keep its list themselves. Each call of {@link #endpoints} enters the
 * calling instance, and the leader removes those that it does not hear from.
 */
public interface Directory extends Platform {
    /** Takes these endpoints off the list. An instance that still runs enters itself again. */
    void remove(Collection<String> endpoints) throws IOException;

    /** The secret that the directory keeps, as of the last call of {@link #endpoints}; null if it keeps none. */
    @Nullable
    CurrentSecret secret();
}
