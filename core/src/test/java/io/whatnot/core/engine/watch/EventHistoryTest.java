package io.whatnot.core.engine.watch;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.watch.EventHistory.Changes;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.state.Applied;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What the histories keep of events, and how much memory that takes. */
final class EventHistoryTest {
    private static WatchEvent event(String namespace, long revision, int index, int bytes) {
        return new WatchEvent(
                namespace,
                new Revision(revision),
                index,
                AbsolutePath.parse("/a/" + index),
                Change.EDITED,
                Cause.REQUEST,
                new Actor("somebody", 7),
                1,
                Value.of("x".repeat(bytes)),
                Value.of("before " + revision),
                revision,
                null,
                null,
                "");
    }

    private static String words(Changes changes) {
        List<String> events = changes.events().stream()
                .map(each ->
                        each.event + " " + requireNonNull(each.event.previous()).text())
                .toList();
        return changes.revision() + (changes.dropped() ? " dropped " : " ") + events;
    }

    private static List<String> after(EventHistory history, long revision) {
        List<String> read = new ArrayList<>();
        EventHistory.Reader reader = history.after(revision);
        for (Changes next = reader.next(); next != null; next = reader.next()) {
            read.add(words(next));
        }
        return read;
    }

    @Test
    void wholeRevisionsAreKeptUpToTheBoundsAndReadFromAnyRevisionOn() {
        for (int seed = 0; seed < 20; seed++) {
            Random chance = new Random(seed);
            int eventsMax = 1 + chance.nextInt(300);
            long bytesMax = 1_000L + chance.nextInt(100_000);
            EventHistory history = new EventHistory("n", 10, eventsMax, bytesMax);
            Deque<Changes> all = new ArrayDeque<>();
            long revision = 10;
            long largest = 0;
            for (int i = 0; i < 500; i++) {
                revision += 1 + chance.nextInt(3);
                List<SharedEvent> events = new ArrayList<>();
                int size = 17;
                for (int index = chance.nextInt(4); index >= 0; index--) {
                    events.add(new SharedEvent(event("n", revision, index, chance.nextInt(200))));
                    size += 300;
                }
                largest = Math.max(largest, size);
                Changes changes = new Changes(revision, events, chance.nextInt(20) == 0);
                history.add(changes);
                all.add(changes);
                while (all.element().revision() <= history.floor()) {
                    all.remove();
                }
                int kept = all.stream().mapToInt(each -> each.events().size()).sum();
                assertThat(kept).as("seed %d", seed).isLessThanOrEqualTo(Math.max(eventsMax, events.size()));
                assertThat(history.bytes()).as("seed %d", seed).isLessThanOrEqualTo(bytesMax + 2 * largest + 2_048);
            }
            assertThat(after(history, history.floor())).hasSizeGreaterThan(0);
            for (Changes from : List.copyOf(all)) {
                all.remove();
                assertThat(after(history, from.revision()))
                        .as("seed %d", seed)
                        .isEqualTo(all.stream().map(EventHistoryTest::words).toList());
            }
        }
    }

    @Test
    void theLargestHistoryPaysForWhatAllTogetherTakeTooMuch() {
        Histories histories = new Histories(new Histories.Bounds(100_000, 1 << 20, 1 << 20));
        histories.add(List.of(event("quiet", 1, 0, 100)), List.of());
        for (int revision = 2; revision < 5_000; revision++) {
            histories.add(List.of(event(revision % 3 == 0 ? "noisy" : "noisier", revision, 0, 1_000)), List.of());
            assertThat(histories.bytes()).isLessThanOrEqualTo(1 << 20);
        }
        assertThat(histories.floor("quiet")).isZero();
        assertThat(histories.floor("noisy")).isPositive();
        assertThat(histories.floor("noisier")).isPositive();
    }

    @Test
    void eventsThatTheHubDoesNotTakeAreBoundedAndTheGapSaysUpToWhereTheyAreLost() {
        EventQueue queue = new EventQueue(100_000);
        long added = 0;
        for (int revision = 1; revision <= 10_000; revision++) {
            queue.add(new Applied(1, revision, List.of(), List.of(event("n", revision, 0, 10)), List.of(), List.of()));
        }
        List<Long> taken = new ArrayList<>();
        long gap = 0;
        for (EventQueue.Item next = queue.poll(); next != null; next = queue.poll()) {
            if (next instanceof EventQueue.Entry entry) {
                taken.add(entry.revision());
                added += entry.bytes();
            } else if (next instanceof EventQueue.Gap lost) {
                gap = lost.take();
            }
        }
        assertThat(added).isLessThan(152_000);
        assertThat(taken).hasSizeGreaterThan(100).hasSizeLessThan(400);
        assertThat(gap).isEqualTo(10_000);
        queue.add(new Applied(1, 10_001, List.of(), List.of(event("n", 10_001, 0, 10)), List.of(), List.of()));
        assertThat(queue.poll()).isInstanceOf(EventQueue.Entry.class);
    }
}
