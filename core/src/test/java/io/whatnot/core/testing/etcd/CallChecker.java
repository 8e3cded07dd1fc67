package io.whatnot.core.testing.etcd;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * Checks reads and writes. They are linearizable if their revisions agree with real time, each answer is what the model
 * gives at its revision, and each revision with a put is the work of exactly one call.
 */
final class CallChecker {
    static final String LINEARIZABLE = "I25 calls for keys are linearizable";
    static final String ONCE = "I25 a write of keys takes effect at most once";
    static final String NOT_BEHIND = "I26 a node is never behind what it has answered";
    static final String LOCKED = "I3 no write of keys passes the lock of another owner";

    private final Journal journal;
    private final Timeline timeline;
    private final Sightings sightings;
    private final Compactions compactions;
    private final BiConsumer<String, String> violated;
    private final Map<Value, Call> writers = new HashMap<>();
    private final Map<Call, Long> appliedAt = new HashMap<>();
    private long judged;
    private long unknownApplied;
    private long locked;

    CallChecker(Journal journal, Sightings sightings, Compactions compactions, BiConsumer<String, String> violated) {
        this.journal = journal;
        this.timeline = journal.timeline;
        this.sightings = sightings;
        this.compactions = compactions;
        this.violated = violated;
    }

    void check() {
        for (Call call : journal.calls) {
            KeyModel.puts(call.operation()).forEach(put -> writers.put(put.value(), call));
        }
        timeline.steps().forEach(this::checkCause);
        for (Call call : journal.calls) {
            if (call.hasRun()) {
                checkOrder(call);
                checkAnswer(call);
            } else {
                checkRefusal(call);
            }
        }
    }

    /** A revision without a put is the end of a lease, which {@link KeyLeaseChecker} judges. */
    private void checkCause(Timeline.Step step) {
        KeyRecord stored = step.events().stream()
                .map(KeyEvent::after)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        if (stored == null) {
            return;
        }
        long revision = step.revision();
        Call call = writers.get(stored.value());
        if (call == null) {
            violated.accept(LINEARIZABLE, "no client has written " + step.events());
            return;
        }
        Long earlier = appliedAt.put(call, revision);
        // The SDK may send a put again whose effect was lost with an epoch.
        boolean isRepeatedAfterLoss = call.kind() == Call.Kind.NATIVE
                && Revision.epochOf(revision) != Revision.epochOf(earlier == null ? call.revision() : earlier);
        if (isRepeatedAfterLoss) {
            return;
        }
        if (earlier != null) {
            violated.accept(ONCE, "the revisions " + earlier + " and " + revision + " are both from " + call);
        } else if (!call.isUnknown() && !(hasStored(call) && call.revision() == revision)) {
            violated.accept(ONCE, "revision " + revision + " is from " + call);
        }
        unknownApplied += call.isUnknown() ? 1 : 0;
        if (sightings.happenedBy(revision) < call.begunNanos()) {
            violated.accept(LINEARIZABLE, "revision " + revision + " was seen before the start of " + call);
        }
        KeyModel model = new KeyModel(timeline.keysBefore(step), revision);
        model.run(Objects.requireNonNull(call.operation()));
        if (!model.events().equals(step.events())) {
            violated.accept(LINEARIZABLE, call + " has made " + step.events() + " instead of " + model.events());
        }
        checkFreezes(step, call);
    }

    private void checkFreezes(Timeline.Step step, Call call) {
        if (call.kind() == Call.Kind.NATIVE
                || step.events().stream().noneMatch(event -> Journal.FROZEN.contains(event.key()))) {
            return;
        }
        for (Journal.Freeze freeze : journal.freezes) {
            if (freeze.token() < step.revision() && step.revision() <= freeze.untilRevision()) {
                violated.accept(LOCKED, "revision " + step.revision() + " is within " + freeze + ": " + call);
                return;
            }
        }
    }

    private static boolean hasStored(Call call) {
        KeyResult answer = call.answer();
        return answer != null && KeyModel.hasStored(answer);
    }

    private void checkOrder(Call call) {
        boolean isSerializable = call.kind() == Call.Kind.SERIALIZABLE;
        long seen = isSerializable
                ? sightings.highestBefore(call.begunNanos(), call.node())
                : sightings.highestBefore(call.begunNanos());
        if (call.revision() < seen) {
            violated.accept(
                    isSerializable ? NOT_BEHIND : LINEARIZABLE,
                    "revision " + seen + " was told before the start of " + call);
        }
    }

    private void checkAnswer(Call call) {
        KeyOperation operation = call.operation();
        if (operation == null) {
            return;
        }
        long seenAt = operation instanceof KeyOperation.Get get && get.revision() > 0
                ? get.revision()
                : call.revision() - (hasStored(call) ? 1 : 0);
        List<KeyRecord> keys = timeline.keysAt(seenAt);
        if (keys == null) {
            return;
        }
        judged++;
        KeyResult expected = new KeyModel(keys, call.revision()).run(operation);
        if (!expected.equals(KeyModel.withoutRevisions(Objects.requireNonNull(call.answer())))) {
            violated.accept(LINEARIZABLE, call + ", but the keys at revision " + seenAt + " give " + expected);
        }
        if (hasStored(call) && timeline.knownUntil(seenAt) >= call.revision() && !appliedAt.containsKey(call)) {
            violated.accept(LINEARIZABLE, "no revision has the changes of " + call);
        }
    }

    private void checkRefusal(Call call) {
        boolean isRight;
        if (call.result() instanceof Result.Refused refused) {
            locked += refused.code() == ErrorCode.LOCKED ? 1 : 0;
            isRight = switch (refused.code()) {
                case TIMEOUT, UNAVAILABLE, RECOVERING, RATE_LIMITED, UNSUPPORTED -> true;
                case LOCKED -> KeyModel.puts(call.operation()).anyMatch(put -> Journal.FROZEN.contains(put.key()));
                default -> false;
            };
        } else if (call.answer() == KeyResult.Problem.COMPACTED) {
            isRight = call.command() instanceof KeyCommand.Compact
                    || (call.operation() instanceof KeyOperation.Get get
                            && get.revision() > 0
                            && compactions.mayHaveDropped(get.revision(), call.endedNanos()));
        } else {
            isRight = call.answer() == KeyResult.Problem.NO_SUCH_LEASE; // KeyLeaseChecker judges it
        }
        if (!isRight) {
            violated.accept(LINEARIZABLE, "nothing explains the refusal of " + call);
        }
    }

    /** How many answers were compared with the model. */
    long judged() {
        return judged;
    }

    String summary() {
        return "judged=" + judged + " unknownApplied=" + unknownApplied + " locked=" + locked;
    }
}
