package io.whatnot.node.faults.checkers;

import io.whatnot.core.model.Target;
import io.whatnot.node.faults.clients.UseLoad;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * What must hold of uses of cached leases (C1), besides all that holds of leases. None begins after its lease has ended, and none
 * begins while a change of the previous one is on its way.
 */
final class UseChecker {

    private static final class Use extends Grants.Grant {
        final Target target;

        Use(Line asked) {
            super(asked.what(), asked.nanos());
            this.target = LeaseChecker.target(asked.word(1));
        }

        @Override
        public String toString() {
            return name + " (token " + token + ") on " + target;
        }
    }

    private final Losses losses;
    private final BiConsumer<String, String> violated;
    private final Grants<Use> uses = new Grants<>();
    // Both by the change, until it is answered.
    private final Map<String, Line> changes = new HashMap<>();
    private final Map<String, Line> seen = new HashMap<>();

    UseChecker(Losses losses, BiConsumer<String, String> violated) {
        this.losses = losses;
        this.violated = violated;
    }

    void asked(Line line) {
        uses.asked(new Use(line));
    }

    void granted(Line line) {
        uses.granted(line);
    }

    void changing(Line line) {
        changes.put(line.what(), line);
    }

    /** The next use has read the element of a change. Its client waits for the change's answer only after that. */
    void seen(Line line) {
        seen.put(line.what(), line);
    }

    void answered(Line answer) {
        Line change = changes.remove(answer.what());
        Line read = seen.remove(answer.what());
        if (change != null
                && read != null
                && answer.word(0).equals("ok")
                && read.number(1) < answer.number(1)
                && !losses.isAny(change.nanos(), answer.nanos())) {
            violated.accept(
                    "C1 a use begins only when the changes of the previous one are answered",
                    change.what() + " changed " + change.word(1) + " at " + answer.word(1)
                            + ", but the next use read revision " + read.word(1));
        }
    }

    /** A lease has ended when a conflicting one has a higher token. A request that comes after that grant must not get it. */
    void conclude() {
        List<Use> byGrant = new ArrayList<>(uses.granted());
        byGrant.removeIf(use -> use.token == UseLoad.NO_TOKEN);
        byGrant.sort(Comparator.comparingLong(use -> use.grantedNanos));
        List<Use> byRequest = new ArrayList<>(byGrant);
        byRequest.sort(Comparator.comparingLong(use -> use.askedNanos));
        Map<Target, Use> newest = new HashMap<>();
        int next = 0;
        for (Use use : byRequest) {
            for (; next < byGrant.size() && byGrant.get(next).grantedNanos < use.askedNanos; next++) {
                Use earlier = byGrant.get(next);
                newest.merge(earlier.target, earlier, (one, other) -> one.token < other.token ? other : one);
            }
            for (Use earlier : newest.values()) {
                if (earlier.token > use.token && earlier.target.conflictsWith(use.target)) {
                    violated.accept(
                            "C1 no use begins after its lease has ended",
                            use + " was asked for after " + earlier + " was granted");
                }
            }
        }
    }
}
