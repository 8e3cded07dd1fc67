package io.whatnot.core.testing.etcd;

import java.util.function.BiConsumer;

/**
 * How much the checkers have judged.
 *
 * @param calls how many calls the clients made
 * @param judged how many answers were compared with the model
 * @param summary more counts, in words
 */
public record Verdict(long calls, long judged, String summary) {
    /** Runs all checkers. {@code violated} is told each guarantee that is broken, and how. */
    static Verdict of(Journal journal, BiConsumer<String, String> violated) {
        Sightings sightings = new Sightings(journal);
        Compactions compactions = new Compactions(journal, sightings);
        KeyWatchChecker watches = new KeyWatchChecker(journal, sightings, compactions, violated);
        CallChecker calls = new CallChecker(journal, sightings, compactions, violated);
        KeyLeaseChecker leases = new KeyLeaseChecker(journal, sightings, violated);
        watches.check();
        calls.check();
        leases.check();
        return new Verdict(
                journal.calls.size(),
                calls.judged(),
                "calls=" + journal.calls.size() + " unknown="
                        + journal.calls.stream().filter(Call::isUnknown).count() + " " + calls.summary() + " "
                        + watches.summary() + " " + leases.summary() + " freezes=" + journal.freezes.size());
    }
}
