package io.whatnot.core.engine.cache;

import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import java.util.ArrayList;
import java.util.List;

/** The answers of one task of the hub, which share their frames. */
final class Answers {
    static final Result NOT_LEADER = new Result.Refused(ErrorCode.UNAVAILABLE, "this node is no longer the leader");
    static final Result GAP = new Result.Refused(
            ErrorCode.COMPACTED, "the leader does not know what has changed in the caches since that revision");

    private final List<Answer.Sink> unflushed = new ArrayList<>();

    /** For a call outside the log. */
    static Answer of(Result result) {
        return new Answer(result, 0, true);
    }

    void add(Answer.Sink sink, Answer answer) {
        sink.queue(answer);
        unflushed.add(sink);
    }

    void flush() {
        unflushed.forEach(Answer.Sink::flush);
        unflushed.clear();
    }
}
