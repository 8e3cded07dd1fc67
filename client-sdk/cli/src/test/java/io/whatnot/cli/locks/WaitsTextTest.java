package io.whatnot.cli.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result.Waits;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.WaitOutcome;
import io.whatnot.core.model.WaitRecord;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class WaitsTextTest {
    private static final Instant NOW = at("12:15:00");

    @Test
    void aWaitIsToldWithItsBlockersInTheZoneOfTheUser() {
        WaitRecord wait = new WaitRecord(
                new LeaseId(7, 1),
                new Actor("billing", 7),
                "main",
                "invoices",
                List.of(Target.element("/jobs/invoice")),
                at("12:05:10"),
                20_000,
                WaitOutcome.GRANTED,
                2,
                List.of(blocker(true, "12:05:10", 5_000), blocker(false, "12:05:15", 15_000)),
                0);

        assertThat(text(answer(at("08:00:00"), 3, List.of(wait), List.of(), List.of())))
                .isEqualToNormalizingNewlines("""
                        3 requests waited at /jobs from 14:03:00 to 14:07:00. The longest (--limit shows more):

                        billing (7) "invoices" waited 20 s for /jobs/invoice, from 14:05:10 to 14:05:30, and then got it.
                          It began in position 2 of the queue.
                          For 5 s, indexer (5) was ahead in the queue. It waited for /jobs/**, a prefix above it.
                          For 15 s, indexer (5) held /jobs/**, a prefix above it. It got lease 5.1 at 14:05:15, and released it at 14:05:30.

                        Times are in Europe/Berlin (UTC+02:00). The history of node n1:7400 begins at 10:00:00.
                        """);
    }

    @Test
    void anEmptyAnswerSaysWhatTheNodeCannotKnow() {
        Waits answer = answer(
                at("12:04:00"),
                0,
                List.of(),
                List.of(new Waits.Dropped(90_000, 9, at("12:14:00"))),
                List.of(new Waits.Period(Waits.Period.Kind.RECOVERY, at("12:04:00"), at("12:04:15"))));

        assertThat(text(answer)).isEqualToNormalizingNewlines("""
                No wait is known at /jobs from 14:03:00 to 14:07:00.

                For 15 s, from 14:04:00 to 14:04:15, the cluster recovered from lost state, and granted no lock.
                Waits and blockers of up to 9 ms may be missing until 14:14:00: the node dropped 90000 for lack of room.
                Times are in Europe/Berlin (UTC+02:00). The history of node n1:7400 begins at 14:04:00; no node that answered knows more.
                """);
    }

    private static String text(Waits answer) {
        StringWriter out = new StringWriter();
        WaitsText text = new WaitsText(new Times(NOW.atZone(ZoneId.of("Europe/Berlin"))), new PrintWriter(out));
        text.heading(answer, "/jobs", at("12:03:00"), at("12:07:00"));
        text.waits(answer);
        text.limits(answer, at("12:03:00"));
        return out.toString();
    }

    private static Waits answer(
            Instant since,
            long matched,
            List<WaitRecord> waits,
            List<Waits.Dropped> dropped,
            List<Waits.Period> periods) {
        return new Waits(new Revision(9), "n1:7400", NOW, since, matched, waits, dropped, periods, List.of());
    }

    private static WaitRecord.Blocking blocker(boolean waiting, String from, long millis) {
        return new WaitRecord.Blocking(
                new LeaseId(5, 1),
                waiting,
                Target.prefix("/jobs"),
                new Actor("indexer", 5),
                "main",
                "",
                at(from),
                at(from),
                millis,
                waiting ? Optional.empty() : Optional.of(Cause.REQUEST));
    }

    private static Instant at(String time) {
        return Instant.parse("2030-07-02T" + time + "Z");
    }
}
