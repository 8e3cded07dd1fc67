package io.whatnot.client.internal.watch;

import io.whatnot.client.WatchListener;
import io.whatnot.client.WhatnotException;

/** A listener of the SDK itself for which threads may be waiting. */
public interface ClosableListener extends WatchListener {
    /** The client was closed, so the watch has ended. Called by the thread that closes it; must not block. */
    void clientClosed(WhatnotException why);
}
