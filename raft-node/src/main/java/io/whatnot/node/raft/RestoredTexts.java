package io.whatnot.node.raft;

import io.whatnot.core.state.State;
import io.whatnot.node.raft.transport.FirstReleaseGuard;
import java.util.Collections;
import java.util.Set;

/**
 * The texts of refusals in a snapshot that the first release may have written. A node with an earlier snapshot applies
 * the same requests again, and stores today's texts. So its digest differs without any fault, until the clients have
 * acknowledged these answers or the feature level leaves texts out.
 */
final class RestoredTexts {
    static final RestoredTexts NONE = new RestoredTexts(Set.of());

    private final Set<String> texts;

    private RestoredTexts(Set<String> texts) {
        this.texts = texts;
    }

    static RestoredTexts of(State restored) {
        return restored.level() > FirstReleaseGuard.LEVEL_MAX
                ? NONE
                : new RestoredTexts(restored.sessions().refusalTexts());
    }

    /** Whether the digest of this state depends on one of the texts. */
    boolean areIn(State state) {
        return !texts.isEmpty()
                && state.sessions().textsAreState()
                && !Collections.disjoint(texts, state.sessions().refusalTexts());
    }
}
