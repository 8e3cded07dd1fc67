package io.whatnot.core.testing.etcd;

import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Revision;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Checks key leases, and the locks that clients build on them. No client uses the id of a lease twice. */
final class KeyLeaseChecker {
    static final String LASTS = "I28 a key lease lasts for its ttl";
    static final String ENDS = "I28 a key lease ends for good, with all its keys in one revision";
    static final String EPOCH = "I28 a key lease ends with its epoch";
    static final String EXCLUDES = "I29 a lock of etcd's kind has one holder";

    /** What the clients know of one lease. */
    private static final class Lease {
        long grantRevision;
        /** Until when its client may count on it. */
        long promisedUntilNanos;
        /** The start of the last call that found it. */
        long foundNanos;

        long revokeBegunNanos = Long.MAX_VALUE;
        /** A time by which it had ended. */
        long goneNanos = Long.MAX_VALUE;
    }

    private final Journal journal;
    private final Sightings sightings;
    private final BiConsumer<String, String> violated;
    private final Map<Long, Lease> leases = new TreeMap<>();
    private long ends;

    KeyLeaseChecker(Journal journal, Sightings sightings, BiConsumer<String, String> violated) {
        this.journal = journal;
        this.sightings = sightings;
        this.violated = violated;
    }

    /** Until when a client may count on a lease: the ttl from the start of its call, less 1 % for the clocks. */
    static long promisedUntil(Call call, KeyResult.Alive alive) {
        return call.begunNanos() + alive.ttlSeconds() * 990_000_000;
    }

    void check() {
        journal.calls.forEach(this::note);
        journal.timeline.steps().forEach(this::checkEnd);
        leases.forEach(this::checkLife);
        checkHolds();
    }

    private Lease lease(long id) {
        return leases.computeIfAbsent(id, _ -> new Lease());
    }

    private void note(Call call) {
        long id = leaseOf(call);
        if (id == 0) {
            return;
        }
        Lease lease = lease(id);
        KeyResult answer = call.answer();
        if (call.command() instanceof KeyCommand.Revoke) {
            lease.revokeBegunNanos = Math.min(lease.revokeBegunNanos, call.begunNanos());
            if (answer != null) {
                lease.goneNanos = Math.min(lease.goneNanos, call.endedNanos());
            }
        } else if (answer == KeyResult.Problem.NO_SUCH_LEASE
                || (answer instanceof KeyResult.Alive none && none.ttlSeconds() == 0)) {
            lease.goneNanos = Math.min(lease.goneNanos, call.endedNanos());
        } else if (answer instanceof KeyResult.Alive alive) {
            if (call.command() instanceof KeyCommand.Grant) {
                lease.grantRevision = call.revision();
            }
            lease.promisedUntilNanos = Math.max(lease.promisedUntilNanos, promisedUntil(call, alive));
            found(lease, call);
        } else if (answer != null && KeyModel.hasStored(answer)) {
            found(lease, call);
        }
    }

    private void found(Lease lease, Call call) {
        lease.foundNanos = Math.max(lease.foundNanos, call.begunNanos());
        if (Revision.epochOf(call.revision()) != Revision.epochOf(lease.grantRevision)) {
            violated.accept(EPOCH, "the lease from revision " + lease.grantRevision + " is found by " + call);
        }
    }

    private static long leaseOf(Call call) {
        if (call.command() instanceof KeyCommand.KeepAlive keepAlive) {
            return keepAlive.lease();
        }
        if (call.command() instanceof KeyCommand.Revoke revoke) {
            return revoke.lease();
        }
        if (call.answer() instanceof KeyResult.Alive granted) {
            return granted.lease();
        }
        return KeyModel.puts(call.operation())
                .mapToLong(KeyOperation.Put::lease)
                .findFirst()
                .orElse(0);
    }

    private void checkEnd(Timeline.Step step) {
        for (KeyRecord key : step.events().isEmpty() ? step.keys() : List.<KeyRecord>of()) {
            if (key.lease() != 0 && Revision.epochOf(key.modRevision()) != Revision.epochOf(step.revision())) {
                violated.accept(EPOCH, "revision " + step.revision() + " still has " + key);
            }
        }
        if (step.events().isEmpty() || step.events().stream().anyMatch(event -> event.after() != null)) {
            return;
        }
        ends++;
        KeyRecord first = step.events().get(0).before();
        long id = first == null ? 0 : first.lease();
        List<KeyEvent> expected = journal.timeline.keysBefore(step).stream()
                .filter(key -> key.lease() == id)
                .map(key -> new KeyEvent(step.revision(), key.key(), null, key))
                .toList();
        if (id == 0 || !expected.equals(step.events())) {
            violated.accept(ENDS, step.events() + " are not the keys of one lease");
        } else {
            lease(id).goneNanos = Math.min(lease(id).goneNanos, sightings.happenedBy(step.revision()));
        }
    }

    private void checkLife(long id, Lease lease) {
        if (lease.goneNanos < lease.foundNanos) {
            violated.accept(
                    ENDS,
                    "lease " + id + " was gone at " + millis(lease.goneNanos) + ", and back at "
                            + millis(lease.foundNanos));
        }
        if (lease.goneNanos < Math.min(lease.promisedUntilNanos, lease.revokeBegunNanos)
                && sightings.epochOutlasts(lease.grantRevision, lease.goneNanos)) {
            violated.accept(
                    LASTS,
                    "lease " + id + " was gone at " + millis(lease.goneNanos) + ", but promised until "
                            + millis(lease.promisedUntilNanos));
        }
    }

    private void checkHolds() {
        Journal.Hold longest = null;
        for (Journal.Hold hold : journal.holds.stream()
                .sorted(Comparator.comparingLong(Journal.Hold::fromNanos))
                .toList()) {
            if (longest != null && hold.fromNanos() < longest.untilNanos()) {
                violated.accept(
                        EXCLUDES,
                        hold.client() + " gets it at " + millis(hold.fromNanos()) + ", but " + longest.client()
                                + " holds it from " + millis(longest.fromNanos()) + " to "
                                + millis(longest.untilNanos()));
            }
            if (longest == null || hold.untilNanos() > longest.untilNanos()) {
                longest = hold;
            }
        }
    }

    private static String millis(long nanos) {
        return nanos / 1_000_000 + " ms";
    }

    String summary() {
        return "leases=" + leases.size() + " ends=" + ends + " holds=" + journal.holds.size();
    }
}
