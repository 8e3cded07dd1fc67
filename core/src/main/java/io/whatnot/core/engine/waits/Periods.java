package io.whatnot.core.engine.waits;

import io.whatnot.core.model.Result.Waits.Period;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The latest periods of one kind, such as those without a leader. Not thread-safe. */
final class Periods {
    static final int PERIODS_MAX = 64;

    private final Period.Kind kind;
    private final ArrayDeque<Period> ended = new ArrayDeque<>();
    private @Nullable Instant began;

    Periods(Period.Kind kind) {
        this.kind = kind;
    }

    /** Begins a period, or ends it. Does nothing if that has been done. */
    void set(boolean isOn, long nowEpochMillis) {
        if (isOn && began == null) {
            began = Instant.ofEpochMilli(nowEpochMillis);
        } else if (!isOn && began != null) {
            ended.add(new Period(kind, began, Instant.ofEpochMilli(nowEpochMillis)));
            began = null;
            if (ended.size() > PERIODS_MAX) {
                ended.remove();
            }
        }
    }

    /** Forgets the period that has not ended, if there is one. */
    void dropOngoing() {
        began = null;
    }

    /** All periods. One that has not ended lasts until now. */
    List<Period> until(long nowEpochMillis) {
        List<Period> all = new ArrayList<>(ended);
        if (began != null) {
            all.add(new Period(kind, began, Instant.ofEpochMilli(nowEpochMillis)));
        }
        return all;
    }
}
