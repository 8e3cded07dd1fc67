package io.whatnot.client.internal.watch;

import io.whatnot.client.WatchListener;
import io.whatnot.client.WhatnotException;

/** An internal listener that must learn when the client closes, because threads may be waiting for it. */
public interface ClosableListener extends WatchListener {
    /** The client was closed, so the watch has ended. Called by the thread that closes it; must not block. */
    void clientClosed(WhatnotException why);
}
