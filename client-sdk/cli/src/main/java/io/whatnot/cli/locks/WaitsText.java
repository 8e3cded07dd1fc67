package io.whatnot.cli.locks;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result.Waits;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.WaitOutcome;
import io.whatnot.core.model.WaitRecord;
import io.whatnot.core.model.WaitRecord.Blocking;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;

/** Puts a history of waits into sentences. */
record WaitsText(Times times, PrintWriter out) {
    /** A larger difference between the clocks can't be the time that the answer took. */
    private static final Duration SKEW_MAX = Duration.ofSeconds(30);

    void heading(Waits answer, String place, Instant from, Instant to) {
        String range = to.isAfter(answer.now()) ? "since " + times.of(from) : times.span(from, to);
        int shown = answer.waits().size();
        if (shown == 0) {
            boolean isSure = !from.isBefore(answer.since())
                    && answer.dropped().isEmpty()
                    && answer.periods().isEmpty();
            out.println((isSure ? "No request waited at " : "No wait is known at ") + place + " " + range + ".");
        } else {
            String which = shown == answer.matched()
                    ? (shown == 1 ? ":" : ", longest first:")
                    : (shown == 1 ? ". The longest" : ". The longest " + shown) + " (--limit shows more):";
            out.println(answer.matched() + (answer.matched() == 1 ? " request" : " requests") + " waited at " + place
                    + " " + range + which);
        }
    }

    /** Shows a wait from outside the range, because the user may have the time or the zone wrong. */
    void instead(Waits atAnyTime) {
        if (!atAnyTime.waits().isEmpty()) {
            out.println("The longest wait there at another time:");
            waits(atAnyTime);
        }
    }

    void waits(Waits answer) {
        for (WaitRecord wait : answer.waits()) {
            out.println();
            out.println(sentence(wait, answer));
            if (wait.position() > 1) {
                out.println("  It began in position " + wait.position() + " of the queue.");
            }
            wait.blockers().forEach(blocker -> out.println("  " + sentence(blocker, wait)));
            if (wait.moreBlockers() > 0) {
                out.println("  " + wait.moreBlockers() + " more blocked it, none of them for longer.");
            }
            boolean isExplained = !wait.blockers().isEmpty();
            for (Waits.Period period : answer.periods()) {
                if (overlap(period, wait)) {
                    out.println("  " + sentence(period));
                    isExplained = true;
                }
            }
            if (!isExplained) {
                out.println("  No blocker is known: the node has not kept it, or you may not read its path.");
            }
        }
    }

    private static boolean overlap(Waits.Period period, WaitRecord wait) {
        return period.from().isBefore(wait.until()) && period.until().isAfter(wait.since());
    }

    private String sentence(WaitRecord wait, Waits answer) {
        String who = who(wait.client(), wait.label());
        String howLong = (wait.since().isBefore(answer.since()) ? "at least " : "")
                + ReadableDuration.ofMillis(wait.waitedMillis());
        String what = wait.targets().stream().map(Target::toString).collect(Collectors.joining(", "));
        if (wait.outcome() == WaitOutcome.DEADLOCK && wait.waitedMillis() == 0) {
            return who + " asked for " + what + " at " + times.of(wait.since())
                    + ", and was refused: its wait would have been a deadlock.";
        }
        String waited = who + " waited " + howLong + " for " + what + ", " + times.span(wait.since(), wait.until());
        return switch (wait.outcome()) {
            case ONGOING ->
                who + " has waited " + howLong + " for " + what + ", since " + times.of(wait.since())
                        + ", and still waits.";
            case GRANTED -> waited + ", and then got it.";
            case TIMED_OUT -> waited + ", and then timed out.";
            case CANCELLED -> waited + ", and then cancelled its request.";
            case DEADLOCK -> waited + ", and was then refused to break a deadlock.";
            case SESSION_ENDED -> waited + ", and then its session ended.";
            case REVOKED -> waited + ", and then an administrator revoked its request.";
            case DENIED -> waited + ", and then lost the right to it.";
            case REMOVED -> waited + ", and then its namespace or pool was removed, or the pool became too small.";
        };
    }

    private String sentence(Blocking blocker, WaitRecord wait) {
        Instant until = blocker.from().plusMillis(blocker.blockedMillis());
        String start =
                (wait.waitedMillis() == 0 ? "" : "For " + ReadableDuration.ofMillis(blocker.blockedMillis()) + ", ")
                        + who(blocker.holder(), blocker.label());
        String what = blocker.target() + relation(blocker.target(), wait);
        if (blocker.waiting()) {
            return start + " was ahead in the queue. It waited for " + what + ".";
        }
        String held = start + " held " + what + ". It got lease " + blocker.id() + " at " + times.of(blocker.since());
        return held
                + blocker.ended()
                        .map(cause -> end(cause) + " at " + times.of(until) + ".")
                        .orElse(wait.outcome() == WaitOutcome.ONGOING ? ", and still holds it." : ".");
    }

    private static String end(Cause cause) {
        return switch (cause) {
            case REQUEST -> ", and released it";
            case EXPIRED -> ", which expired";
            case SESSION_ENDED -> ", and kept it until its session ended";
            case ADMIN -> ", which an administrator ended";
        };
    }

    /** Says why a target is in the way, unless it has a path that the request asked for. */
    private static String relation(Target held, WaitRecord wait) {
        if (held.isClaim()) {
            return ", in the same pool";
        }
        if (wait.targets().stream().anyMatch(wanted -> wanted.path().equals(held.path()))) {
            return "";
        }
        return wait.targets().stream().anyMatch(wanted -> wanted.path().startsWith(held.path()))
                ? ", a prefix above it"
                : ", a path below it";
    }

    private static String who(Actor client, String label) {
        return client + (label.isEmpty() ? "" : " \"" + label + "\"");
    }

    private String sentence(Waits.Period period) {
        String when = ReadableDuration.of(Duration.between(period.from(), period.until())) + ", "
                + times.span(period.from(), period.until());
        return switch (period.kind()) {
            case RECOVERY -> "For " + when + ", the cluster recovered from lost state, and granted no lock.";
            case NO_LEADER -> "For " + when + ", the node knew no leader. Without one, every request waits.";
            case NOT_RECORDED -> "For " + when + ", the node lagged, and recorded no waits.";
        };
    }

    /** Says what else delayed requests, what the answer may lack, and where it comes from. */
    void limits(Waits answer, Instant from) {
        out.println();
        answer.periods().stream()
                .filter(period -> answer.waits().stream().noneMatch(wait -> overlap(period, wait)))
                .forEach(period -> out.println(sentence(period)));
        for (Waits.Dropped dropped : answer.dropped()) {
            out.println("Waits and blockers of up to " + ReadableDuration.ofMillis(dropped.longestMillis())
                    + " may be missing until " + times.of(dropped.until()) + ": the node dropped " + dropped.count()
                    + " for lack of room.");
        }
        Duration skew = Duration.between(times.now().toInstant(), answer.now());
        if (skew.abs().compareTo(SKEW_MAX) > 0) {
            out.println("The times are by the node's clock, which is " + ReadableDuration.of(skew.abs())
                    + (skew.isNegative() ? " behind" : " ahead of") + " this machine's.");
        }
        out.println("Times are in " + times.zone() + ". The history of node " + answer.node() + " begins at "
                + times.of(answer.since())
                + (from.isBefore(answer.since()) ? "; no node that answered knows more." : "."));
    }
}
