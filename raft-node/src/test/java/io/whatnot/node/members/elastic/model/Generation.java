package io.whatnot.node.members.elastic.model;

import static io.whatnot.node.members.elastic.model.Fingerprint.mix;

import org.jspecify.annotations.Nullable;

/**
 * A Raft group, as the takeover that began it wrote it into the record.
 *
 * @param heir the set with its first voter
 * @param epoch a leader whose state has a lower epoch begins this one; stands for the first revision
 * @param isLossless whether the taker found that the heir has all committed entries
 * @param despiteSurvivors the heir's log, if a listed voter was neither sealed nor dead. Only for {@link Promises}
 */
record Generation(
        int number,
        int heir,
        int epoch,
        boolean isLossless,
        @Nullable Log despiteSurvivors) {
    static final Generation NONE = new Generation(0, 0, 0, false, null);

    long fingerprint() {
        return mix(
                mix(mix(number, heir), 2L * epoch + (isLossless ? 1 : 0)),
                despiteSurvivors == null ? -1 : despiteSurvivors.fingerprint());
    }
}
