package io.whatnot.core.testing.etcd;

import io.whatnot.core.engine.keys.KeyWatchRequest;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyResult;
import java.util.ArrayList;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a watch open, and resumes it on any node after the revision of its last response, as npm's client does. After a
 * compaction it begins anew. The one that feeds the {@link Timeline} then lists the keys at the oldest revision.
 */
final class WatchLoad {
    private static final int LOOK_MILLIS_MAX = 400;
    private static final long SILENCE_NANOS_MAX = 3_000_000_000L;

    private final KeyClient client;
    private final SplittableRandom chance;
    private final Stage stage;
    private final KeyRange range;
    private final @Nullable Timeline timeline;
    /** The watch has every change up to this revision; 0 if it has to begin anew. */
    private long position;

    private boolean isClosed;

    WatchLoad(KeyClient client, KeyRange range, @Nullable Timeline timeline) {
        this.client = client;
        this.chance = client.chance;
        this.stage = client.stage;
        this.range = range;
        this.timeline = timeline;
    }

    long position() {
        return position;
    }

    /** Begins at a revision; 0 for the current one. */
    void begin(long revision) {
        position = 0;
        if (timeline == null) {
            new Leg();
            return;
        }
        KeyOperation.Get all = new KeyOperation.Get(
                range, revision, 0, KeyOperation.Order.BY_KEY, KeyOperation.Content.ALL, KeyOperation.Bounds.NONE);
        client.read(all, Call.Kind.LINEARIZABLE, call -> {
            if (call.answer() instanceof KeyResult.Found found) {
                position = revision == 0 ? call.revision() : revision;
                timeline.listed(position, found.records());
                new Leg();
            } else {
                later(() -> begin(call.answer() == null ? revision : 0));
            }
        });
    }

    void close() {
        isClosed = true;
    }

    /** Watches go on when the workload stops, to see its last changes. */
    private void later(Runnable then) {
        stage.scheduler.schedule(chance.nextInt(LOOK_MILLIS_MAX), () -> {
            if (!isClosed) {
                then.run();
            }
        });
    }

    /** The watch on one node. */
    private final class Leg implements Consumer<WatchNews> {
        private final int node = client.node();
        private final Journal.Watch log;
        private final KeyWay.Watch stream;
        private long heardNanos = stage.now();
        private boolean isOver;

        Leg() {
            boolean wantsAll = timeline != null || chance.nextInt(4) != 0;
            boolean wantsPuts = wantsAll || chance.nextBoolean();
            KeyWatchRequest request = new KeyWatchRequest(
                    0,
                    range,
                    position == 0 ? 0 : position + 1,
                    wantsPuts,
                    wantsAll || !wantsPuts,
                    chance.nextBoolean(),
                    chance.nextBoolean(),
                    false);
            log = new Journal.Watch(client.way.name(node), request, heardNanos, new ArrayList<>());
            stage.journal.watches.add(log);
            stream = client.way.watch(node, request, this);
            later(this::look);
        }

        private void look() {
            if (isOver) {
                return;
            }
            if (stage.now() - heardNanos > SILENCE_NANOS_MAX) {
                stage.failed(() -> log + " is silent");
                client.way.reconnect(node);
                end(Leg::new);
            } else if (!stage.isStopped && chance.nextInt(20) == 0) {
                // A watcher that does not feed the timeline sometimes forgets its position, or falls far behind.
                int how = timeline == null ? chance.nextInt(4) : -1;
                position = how == 0 ? 0 : position;
                end(how == 1 ? () -> stage.scheduler.schedule(3_000, () -> later(Leg::new)) : Leg::new);
            } else {
                stream.requestProgress();
                later(this::look);
            }
        }

        @Override
        public void accept(WatchNews news) {
            if (isOver || isClosed) {
                return;
            }
            heardNanos = stage.now();
            log.told().add(new Journal.Told(heardNanos, news));
            switch (news) {
                case WatchNews.Created created -> position = position == 0 ? created.revision() : position;
                case WatchNews.Reached reached -> {
                    position = Math.max(position, reached.revision());
                    if (timeline != null) {
                        timeline.reached(reached.revision(), reached.events());
                    }
                }
                case WatchNews.Compacted compacted -> end(() -> begin(compacted.oldestRevision()));
                default -> {
                    stage.failed(() -> log + " is told " + news);
                    end(Leg::new);
                }
            }
        }

        private void end(Runnable next) {
            isOver = true;
            stream.close();
            client.move();
            later(next);
        }
    }
}
