package io.whatnot.node.faults.clients;

import io.whatnot.client.WhatnotException;

/** Something that an application opens once and then relies on. The harness never opens it again. */
abstract class OpenObject {
    private final History history;
    private final long id;

    /** Records that the application wants it: from now on it must pass each check. */
    OpenObject(History history, String kind) {
        this.history = history;
        this.id = history.newId();
        note("wanted " + kind);
    }

    /**
     * Opens it. Called until it succeeds once.
     *
     * @throws WhatnotException if the cluster is busy with a fault
     */
    abstract void open() throws InterruptedException;

    /**
     * Whether it has proved to work since the check began. Called until it has, or the time is over.
     *
     * @param check a number that grows with each check, which the client has just written to its beacon element
     * @throws WhatnotException if a request fails, which proves nothing
     */
    abstract boolean works(long check) throws InterruptedException;

    /** Records news for {@code OpenObjectChecker}. */
    final void note(String words) {
        history.note('o', id, words);
    }

    /** The SDK has told the application that it has ended. */
    final void noteEnd(WhatnotException why) {
        note("ended " + why.code() + " " + why.explanation().replace('\n', ' '));
    }
}
