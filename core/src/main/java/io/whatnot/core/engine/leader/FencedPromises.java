package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.RecordKeeper;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes sure that no client counts on its session after this leader's fence has closed. So whoever has waited for the fence
 * may grant locks at once. For any thread.
 *
 * <p>It is not enough to shorten each promise. A promise is a cluster time, and that clock stands still in an election, while
 * the fence does not. A client that learned the time after an election would extend its old promise. So answers then show a later
 * time, which is always safe: a client takes it only as a time that had not yet passed.
 */
final class FencedPromises {
    private final RecordKeeper record;

    /** No leader has promised a later cluster time. */
    private final AtomicLong promised = new AtomicLong();

    FencedPromises(RecordKeeper record) {
        this.record = record;
    }

    /** @param certainMillis no earlier leader has promised more */
    void begin(long timeMillis, long certainMillis) {
        promised.set(timeMillis + Math.min(certainMillis, record.fenceMillis()));
    }

    /** The time that an answer may show. */
    long shown(long timeMillis) {
        return timeMillis == 0 ? 0 : Math.max(timeMillis, promised.get() - record.fenceLeftMillis());
    }

    /** Returns an answer that promises nothing new. */
    Answer shown(Answer answer) {
        long shown = shown(answer.timeMillis());
        return shown == answer.timeMillis() ? answer : answer.at(shown);
    }

    /** Returns an answer that confirms a session until that deadline at most. */
    Answer promising(Answer answer, long deadlineMillis) {
        long wanted = answer.certainUntilMillis() == 0 ? deadlineMillis : answer.certainUntilMillis();
        long until = Math.max(1, Math.min(wanted, answer.timeMillis() + record.fenceLeftMillis()));
        Answer shown = shown(answer);
        promised.accumulateAndGet(until, Math::max);
        boolean isWhole = until == deadlineMillis && shown.timeMillis() == answer.timeMillis();
        return isWhole ? shown : shown.certainUntil(until);
    }
}
