package io.whatnot.cli.locks;

import io.whatnot.cli.command.InNamespace;
import io.whatnot.client.Namespace;
import io.whatnot.core.input.Durations;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Explains past and present waits. */
@Command(
        name = "why",
        mixinStandardHelpOptions = true,
        description = "Explains the longest recent waits for locks and claims: who waited, for whom, and how it ended."
                + " Works without a leader.")
public final class WhyCommand extends InNamespace {
    private static final Duration AROUND_A_TIME = Duration.ofMinutes(2);
    private static final Duration BEFORE_NOW = Duration.ofMinutes(15);

    @Parameters(
            arity = "0..1",
            paramLabel = "PATH",
            description = "The path that was waited for or held, or a parent of it. Default: /.")
    private String path = "/";

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "When: 14:05, 14:05:30, \"2026-03-01 14:05\", or how long ago, like 10m. A zone may follow a"
                    + " time: Z, +02:00 or Europe/Berlin. Default: now.")
    private @Nullable String at;

    @Option(
            names = "--around",
            paramLabel = "DURATION",
            description = "How far to look before and after that time. Default: 2m, or 15m without --at.")
    private @Nullable String around;

    @Option(names = "--limit", paramLabel = "COUNT", description = "The most waits to show, up to 1000. Default: 5.")
    private int limit = 5;

    @Override
    public int run(Namespace namespace, PrintWriter out) throws InterruptedException {
        if (limit < 1 || limit > Query.PAGE_MAX) {
            throw wrongArgument("--limit is " + limit + ", but must be between 1 and " + Query.PAGE_MAX);
        }
        ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
        String typedTime = at;
        String typedMargin = around;
        ZonedDateTime time = typedTime == null ? now : read("--at", () -> PastTime.parse(typedTime, now));
        Duration usual = typedTime == null ? BEFORE_NOW : AROUND_A_TIME;
        Duration margin =
                typedMargin == null ? usual : read("--around", () -> Durations.parse(typedMargin, ChronoUnit.SECONDS));
        Instant from = time.toInstant().minus(margin);
        from = from.isBefore(Instant.EPOCH) ? Instant.EPOCH : from;
        Instant to = typedTime == null ? Instant.MAX : time.toInstant().plus(margin);

        Result.Waits answer = namespace.waits(path, from, to, limit);
        if (isShownAsJson(answer)) {
            return 0;
        }
        WaitsText text = new WaitsText(new Times(now.withZoneSameInstant(time.getZone())), out);
        text.heading(answer, path + " in namespace " + namespace.name(), from, to);
        text.waits(answer);
        if (answer.waits().isEmpty()) {
            text.instead(namespace.waits(path, Instant.EPOCH, Instant.MAX, 1));
        }
        text.limits(answer, from);
        return 0;
    }

    private <T> T read(String option, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw wrongArgument(option + ": " + e.getMessage());
        }
    }
}
