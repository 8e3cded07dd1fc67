package io.whatnot.client.internal.connection;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Waits;
import io.whatnot.core.protocol.QueryCodec;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.Wire;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Reads the history of waits. Each node has its own, and one that has restarted or lagged knows less than the others. So
 * this asks all nodes at once, and takes the answer that misses the least time.
 */
public record WaitsReader(ClientContext context, Wire wire, ClusterView view, RequestSender sender) {
    /** How long the other nodes may take after the first answer. */
    private static final long GRACE_MILLIS = 2_000;

    private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE);

    /** Returns the best answer; see {@link io.whatnot.client.Namespace#waits}. */
    public Waits read(String namespace, AbsolutePath path, Instant from, Instant to, int limit)
            throws InterruptedException {
        if (to.isBefore(from)) {
            throw new IllegalArgumentException("the range of time ends at " + to + ", before its start at " + from);
        }
        // In a query, the end 0 means now.
        Round round =
                new Round(new Query.Waits(namespace, path, epochMillis(from), Math.max(1, epochMillis(to)), 0, limit));
        try {
            context.lock().run(round::start);
            return Errors.await(round.best);
        } finally {
            context.lock().run(round::stop);
        }
    }

    private static long epochMillis(Instant time) {
        return time.isBefore(Instant.EPOCH) ? 0 : time.isAfter(LATEST) ? Long.MAX_VALUE : time.toEpochMilli();
    }

    /** How much of the query's range a node has not seen. Without a leader, it may have missed what the others did. */
    private static long missedMillis(Query.Waits query, Waits answer) {
        long missed = overlap(query, Instant.EPOCH, answer.since());
        for (Waits.Period period : answer.periods()) {
            missed += period.kind() == Waits.Period.Kind.RECOVERY ? 0 : overlap(query, period.from(), period.until());
        }
        return missed;
    }

    private static long overlap(Query.Waits query, Instant from, Instant until) {
        long first = Math.max(query.fromEpochMillis(), from.toEpochMilli());
        long last = Math.min(query.toEpochMillis(), until.toEpochMilli());
        return Math.max(0, last - first + 1); // a range can be a single moment
    }

    /** One query to all nodes. Guarded by the client lock. */
    private final class Round {
        final CompletableFuture<Waits> best = new CompletableFuture<>();
        private final Query.Waits query;
        private final Map<String, Question> questions = new LinkedHashMap<>();
        private final List<Waits> answers = new ArrayList<>();
        private final List<WhatnotException> failures = new ArrayList<>();
        private final RestartableTimer deadline = context.timer(this::finish);

        Round(Query.Waits query) {
            this.query = query;
        }

        void start() {
            if (sender.isClosed()) {
                context.lock().later(() -> best.completeExceptionally(Errors.closed()));
                return;
            }
            deadline.start(context.options().requestMillis());
            askTheRest();
        }

        private void askTheRest() {
            for (String endpoint : view.endpoints()) {
                if (!questions.containsKey(endpoint)) {
                    Question question = new Question(endpoint);
                    questions.put(endpoint, question);
                    question.open(wire::control);
                }
            }
        }

        private void answered(Waits answer) {
            answers.add(answer);
            if (missedMillis(query, answer) == 0 || isDone()) {
                finish();
            } else if (answers.size() == 1) {
                deadline.start(GRACE_MILLIS);
            }
        }

        private void failed(WhatnotException why) {
            failures.add(why);
            if (isDone()) {
                finish();
            }
        }

        private boolean isDone() {
            return answers.size() + failures.size() == questions.size();
        }

        private void finish() {
            answers.stream()
                    .min(Comparator.comparingLong(answer -> missedMillis(query, answer)))
                    .ifPresentOrElse(answer -> context.lock().later(() -> best.complete(answer)), () -> {
                        WhatnotException failure = failure();
                        context.lock().later(() -> best.completeExceptionally(failure));
                    });
            stop();
        }

        /** A refusal says more than a node that is down. */
        private WhatnotException failure() {
            return failures.stream()
                    .filter(failure -> failure.code() != ErrorCode.UNAVAILABLE)
                    .findFirst()
                    .orElseGet(() -> unavailable("could not " + RequestText.of(query) + ": no node answered at "
                            + String.join(", ", questions.keySet())
                            + failures.stream()
                                    .map(failure -> "; " + failure.getMessage())
                                    .collect(Collectors.joining())));
        }

        void stop() {
            deadline.stop();
            questions.values().forEach(Question::end);
        }

        /** A stream to one node, for one call. */
        private final class Question extends NodeStream<V1.Call, V1.ControlFrame, V1.ControlReply> {
            Question(String endpoint) {
                super(WaitsReader.this.context, endpoint);
            }

            @Override
            protected V1.ControlFrame greeting(V1.Hello hello) {
                return V1.ControlFrame.newBuilder().setHello(hello).build();
            }

            @Override
            protected V1.ControlFrame pack(List<V1.Call> calls) {
                return V1.ControlFrame.newBuilder().addAllCalls(calls).build();
            }

            @Override
            protected void received(V1.ControlReply frame) {
                if (!view.accepts(endpoint, frame.getClusterId())) {
                    view.failed(endpoint);
                    end();
                    failed(unavailable(endpoint + " belongs to another cluster of the same name"));
                } else if (!isOpen()) {
                    heard();
                    view.membersAre(frame.getLeader().getMembersList());
                    askTheRest();
                    V1.Read.Builder read = V1.Read.newBuilder().setConsistency(V1.Consistency.CONSISTENCY_NODE);
                    QueryCodec.put(read, query);
                    send(V1.Call.newBuilder().setId(1).setRead(read).build());
                } else if (frame.getAnswersCount() > 0) {
                    end();
                    take(frame.getAnswers(0).getResult());
                }
            }

            private void take(V1.Result message) {
                Result result;
                try {
                    result = ResultCodec.decode(message);
                } catch (IllegalArgumentException e) {
                    failed(unavailable(
                            "this version of the client can't read the answer of " + endpoint + ": " + e.getMessage()));
                    return;
                }
                if (result instanceof Waits waits) {
                    answered(waits);
                } else {
                    failed(result instanceof Result.Refused refused ? Errors.of(refused) : Errors.unexpected(result));
                }
            }

            @Override
            protected void ended(StreamFailure why) {
                end();
                failed(
                        Errors.isRefusal(why)
                                ? Errors.ofRefusal(endpoint, why, Outcome.NOT_APPLIED)
                                : unavailable(endpoint + ": " + why.message()));
            }

            void end() {
                if (state() != State.CLOSED) {
                    close();
                }
            }
        }
    }

    private static WhatnotException unavailable(String message) {
        return new WhatnotException(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, message);
    }
}
