package io.whatnot.core.engine.observe;

import io.whatnot.core.state.Applied;

/** A fault that a test injects into the observers of applied entries; see {@code Engine.plant}. */
@FunctionalInterface
public interface ObserverFault {
    /** No fault. */
    ObserverFault NONE = (observer, applied) -> {};

    /**
     * Called before an observer is notified of an entry.
     *
     * @param observer the name of the observer, in lower case
     * @throws RuntimeException to make the observer fail at this entry
     */
    void before(String observer, Applied applied);
}
