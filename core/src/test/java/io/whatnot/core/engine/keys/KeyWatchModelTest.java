package io.whatnot.core.engine.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Command;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.Seeds;
import io.whatnot.core.testing.TestSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Random writes, calls, stalls, compactions and snapshots, with the hub's thread stopped at random. Whenever a message
 * names a revision, its watch must have got exactly its share of a plain list of all changes up to that revision.
 */
final class KeyWatchModelTest {
    private static final List<String> KEYS = List.of("a", "a/", "a/b", "ab", "b", "b/c", "c", "d", "e", "z");
    private static final Value LARGE = Value.of("v".repeat(500_000));

    @Test
    void watchesGetWhatAListOfAllChangesHas(TestInfo test) {
        Seeds.of(test).run(TestSize.of(12, 500), (seed, steps) -> new Run(seed).run());
    }

    private record Change(long revision, String key, boolean isDelete) {}

    private static final class Watch {
        final KeyWatchRequest request;
        /** The first revision that it has not been told about; 0 before its creation. */
        long next;

        boolean isOver;

        Watch(KeyWatchRequest request) {
            this.request = request;
        }
    }

    private static final class Run {
        private final SplittableRandom random;
        private final WatchedKeys node;
        private final List<RecordingSink> clients;
        private final Map<Long, Watch> watches = new HashMap<>();
        private final List<Change> changes = new ArrayList<>();
        private final Set<String> keys = new TreeSet<>();
        /** Whether the first client, which always reads, may miss changes that have left the history. */
        private final boolean losesChanges;

        private long revision = 1;
        private long oldest = 1;

        Run(long seed) {
            random = new SplittableRandom(seed);
            losesChanges = random.nextBoolean();
            node = new WatchedKeys(losesChanges ? 1 << 20 : 1 << 30);
            clients = List.of(node.open(), node.open(), node.open());
        }

        void run() {
            for (int step = 0; step < 400; step++) {
                step();
                clients.forEach(this::check);
            }
            for (RecordingSink client : clients) {
                client.takesAll();
            }
            node.thread.runAll();
            clients.forEach(this::check);
            watches.forEach((id, watch) -> {
                if (!watch.isOver) {
                    reach(watch, revision, List.of());
                }
            });
        }

        private void step() {
            int index = random.nextInt(clients.size());
            RecordingSink client = clients.get(index);
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> entry();
                case 3, 4 -> create(index);
                case 5 -> client.stream.cancel(index + 3L * random.nextInt(watches.size() + 1));
                case 6 -> client.stream.requestProgress();
                case 7 -> client.takes(index == 0 ? Integer.MAX_VALUE : random.nextInt(30));
                case 8 -> node.clock.pass(250);
                case 9 -> {
                    if (losesChanges) {
                        node.bySnapshot(this::entry);
                    }
                }
                default -> node.thread.runOne();
            }
        }

        private void entry() {
            List<Command> commands = new ArrayList<>();
            for (int left = random.nextInt(5); left >= 0; left--) {
                commands.add(command());
            }
            assertThat(node.apply(commands.toArray(Command[]::new))).isEqualTo(revision);
        }

        private Command command() {
            int kind = random.nextInt(30);
            if (kind == 0 && oldest < revision) {
                oldest += 1 + random.nextLong(revision - oldest);
                return WatchedKeys.compact(oldest);
            }
            if (kind < 6) {
                KeyRange range = range();
                List<String> deleted =
                        keys.stream().filter(key -> range.contains(Key.of(key))).toList();
                revision += deleted.isEmpty() ? 0 : 1;
                deleted.forEach(key -> changes.add(new Change(revision, key, true)));
                deleted.forEach(keys::remove);
                return WatchedKeys.delete(range);
            }
            String key = key();
            keys.add(key);
            changes.add(new Change(++revision, key, false));
            return WatchedKeys.write(KeyOperation.Put.of(Key.of(key), kind < 8 ? LARGE : Value.NONE, 0));
        }

        /** The id of a watch, divided by 3, leaves the index of its client. */
        private void create(int index) {
            long start = index == 0 || random.nextBoolean() ? 0 : Math.max(1, revision + 5 - random.nextInt(60));
            KeyWatchRequest request = new KeyWatchRequest(
                    index + 3L * (watches.size() + 1),
                    range(),
                    start,
                    random.nextInt(5) > 0,
                    random.nextInt(5) > 0,
                    random.nextBoolean(),
                    random.nextBoolean(),
                    false);
            watches.put(request.id(), new Watch(request));
            clients.get(index).stream.create(request);
        }

        private String key() {
            return KEYS.get(random.nextInt(KEYS.size()));
        }

        private KeyRange range() {
            KeyRange range = new KeyRange(Key.of(key()), random.nextInt(5) == 0 ? Key.FIRST : Key.of(key()));
            return range.isEmpty() ? KeyRange.of(range.from()) : range;
        }

        private void check(RecordingSink client) {
            for (String line : client.lines) {
                assertThat(line).contains(" @");
                List<String> words = List.of(line.split(" ", -1));
                long id = Long.parseLong(words.get(0));
                long at = Long.parseLong(words.get(words.size() - 1).substring(1));
                if (id == KeyWatchSink.ALL_WATCHES) {
                    watches.forEach((each, watch) -> {
                        if (each % 3 == clients.indexOf(client) && watch.next != 0 && !watch.isOver) {
                            reach(watch, at, List.of());
                        }
                    });
                } else {
                    check(Objects.requireNonNull(watches.get(id)), words.subList(1, words.size() - 1), at);
                }
            }
            client.lines.clear();
        }

        private void check(Watch watch, List<String> words, long at) {
            switch (words.get(0)) {
                case "created" ->
                    watch.next = watch.request.startRevision() == 0 ? at + 1 : watch.request.startRevision();
                case "cancelled" -> watch.isOver = true;
                case "compacted" -> {
                    assertThat(watch.next).isLessThan(at);
                    assertThat(losesChanges || watch.request.id() % 3 != 0).isTrue();
                    watch.isOver = true;
                }
                case "progress" -> reach(watch, at, List.of());
                default -> reach(watch, at, words);
            }
        }

        /** The watch is told that, with these changes, it has all up to a revision. */
        private void reach(Watch watch, long at, List<String> got) {
            KeyWatchRequest request = watch.request;
            assertThat(watch.isOver || watch.next == 0).isFalse();
            assertThat(got)
                    .as("%s from %d to %d", request, watch.next, at)
                    .isEqualTo(changes.stream()
                            .filter(change -> change.revision >= watch.next && change.revision <= at)
                            .filter(change -> change.isDelete ? request.wantsDeletes() : request.wantsPuts())
                            .filter(change -> request.range().contains(Key.of(change.key)))
                            .map(change -> (change.isDelete ? "-" : "+") + change.key + ":" + change.revision)
                            .toList());
            watch.next = Math.max(watch.next, at + 1);
        }
    }
}
