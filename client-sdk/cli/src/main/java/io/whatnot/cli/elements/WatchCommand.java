package io.whatnot.cli.elements;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.client.Consistency;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WatchListener;
import io.whatnot.client.WatchRequest;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows what happens. */
@Command(name = "watch", mixinStandardHelpOptions = true, description = "Prints events, until interrupted.")
public final class WatchCommand extends ConnectedCommand {
    private static final long CHECK_SECONDS = 5;

    @Parameters(paramLabel = "PATH", defaultValue = "/")
    private String path = "";

    @Option(
            names = {"-r", "--recursive"},
            description = "Also watch everything below it.")
    private boolean recursive;

    @Option(
            names = "--state",
            description = "First print the current elements, and an event for each lock that is held.")
    private boolean state;

    @Option(
            names = "--after",
            paramLabel = "REVISION",
            description = "Start with the events after this revision. Waits if it is in the future.")
    private Optional<Long> after = Optional.empty();

    @Option(names = "--previous", description = "Also print the value before each change.")
    private boolean previous;

    @Option(
            names = "--time",
            description = "Start each event with its time of day, or with ? if it is older than the nodes' histories.")
    private boolean time;

    @Option(names = "--labels", description = "Also print the label of each lease.")
    private boolean labels;

    @Option(
            names = "--events",
            paramLabel = "COUNT",
            description =
                    "End after this number of events, with a warning if the last revision has more. The elements of --state don't count.")
    private Optional<Long> events = Optional.empty();

    @Override
    @SuppressWarnings("try") // the watch only has to be open
    public Integer call() throws Exception {
        requireAtLeast("--after", after, 0);
        requireAtLeast("--events", events, 1);
        CountDownLatch ended = new CountDownLatch(1);
        try (NamespaceManager manager = connection().open()) {
            Namespace namespace = connection().namespace(manager);
            WatchRequest request = namespace.watch(path);
            request = recursive ? request.recursive() : request;
            request = state ? request.initialState() : request;
            request = previous ? request.previousValues() : request;
            if (after.isPresent()) {
                request = request.after(new Revision(after.get()));
            }
            manager.namespaces(); // a cluster that can't be reached is said to be so
            Printer printer = new Printer(this, times(namespace), labels, events.orElse(Long.MAX_VALUE), ended);
            try (WatchSubscription watch = request.startInBackground(printer)) {
                while (!ended.await(CHECK_SECONDS, TimeUnit.SECONDS)) {
                    endIfRefused(namespace, printer);
                }
                return printer.failed ? 1 : 0;
            }
        }
    }

    private @Nullable EventTimes times(Namespace namespace) throws InterruptedException {
        if (!time) {
            return null;
        }
        return after.isPresent() || state ? EventTimes.ofAllEvents(namespace, path) : EventTimes.ofNewEvents();
    }

    /** The SDK's watch waits for new credentials for ever. This command's password will not change, so it ends. */
    private static void endIfRefused(Namespace namespace, Printer printer) {
        namespace.getAsync("/", Consistency.NODE).whenComplete((root, failure) -> {
            if (failure instanceof WhatnotException e && e.code() == ErrorCode.UNAUTHENTICATED) {
                printer.ended(e);
            }
        });
    }

    private void requireAtLeast(String option, Optional<Long> value, long least) {
        if (value.isPresent() && value.get() < least) {
            throw wrongArgument(option + " is " + value.get() + ", but must be at least " + least);
        }
    }

    /** The text of a value, with its line breaks as {@code \n} and {@code \r}. */
    private static String oneLine(Value value) {
        return value.text().replace("\n", "\\n").replace("\r", "\\r");
    }

    /** An event as JSON shows it with {@code --time}. */
    public record Timed(Optional<Instant> time, WatchEvent event) {}

    private static final class Printer implements WatchListener {
        private final ConnectedCommand command;
        private final @Nullable EventTimes times;
        private final boolean labels;
        private final PrintWriter out;
        private final CountDownLatch ended;
        private long left;
        private volatile boolean failed;

        Printer(ConnectedCommand command, @Nullable EventTimes times, boolean labels, long left, CountDownLatch ended) {
            this.times = times;
            this.labels = labels;
            this.command = command;
            this.out = command.out();
            this.left = left;
            this.ended = ended;
        }

        @Override
        public void initialState(Revision at, List<ElementView> elements) {
            for (ElementView element : elements) {
                if (!command.isShownAsJson(element)) {
                    out.printf("%12s  %-9s %s  %s%n", at, "is", element.path(), oneLine(element.value()));
                }
            }
            if (out.checkError()) {
                ended.countDown();
            }
        }

        @Override
        public void events(Revision at, List<WatchEvent> events) {
            int shown = (int) Math.min(left, events.size());
            left -= shown;
            for (WatchEvent event : events.subList(0, shown)) {
                if (command.isShownAsJson(times == null ? event : new Timed(times.of(event), event))) {
                    continue;
                }
                String what = event.target() != null
                        ? event.target() + " token " + event.token()
                        : event.path() + (event.value() == null ? "" : "  " + oneLine(event.value()));
                if (event.previous() != null) {
                    what += "  (before: " + oneLine(event.previous()) + ")";
                }
                if (labels && !event.note().isEmpty()) {
                    what += "  \"" + event.note() + "\"";
                }
                out.printf(
                        "%s%12s  %-9s %s  by %s, %s%n",
                        times == null ? "" : times.column(event),
                        at,
                        event.change(),
                        what,
                        event.actor(),
                        event.cause());
            }
            if (shown > 0 && shown < events.size()) {
                command.err()
                        .printf(
                                "--events has left out %d of the %d events of revision %s. To get them, watch again with --after %d.%n",
                                events.size() - shown, events.size(), at, at.value() - 1);
            }
            if (left == 0 || out.checkError()) { // or nobody reads any more
                ended.countDown();
            }
        }

        @Override
        public void resynced(Revision last, Revision now) {
            out.println("the events between " + last + " and " + now + " are no longer available");
        }

        @Override
        public void ended(WhatnotException why) {
            out.println("the watch has ended: " + why.getMessage());
            failed = true;
            ended.countDown();
        }
    }
}
