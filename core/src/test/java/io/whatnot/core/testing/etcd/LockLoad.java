package io.whatnot.core.testing.etcd;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyResult;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Takes a lock as Go's recipe does: it puts a key with a lease, and holds the lock when its key is the oldest. It then
 * revokes the lease, or goes silent and counts on the lock for the rest of the ttl, like a client that is cut off.
 */
final class LockLoad {
    /** The longest is above what every recovery lasts, and below what a recovery waits for at most. */
    private static final List<Long> TTLS_SECONDS = List.of(2L, 2L, 3L, 5L, 25L);

    private static final KeyOperation.Get OLDEST = new KeyOperation.Get(
            KeyWorkload.LOCK,
            0,
            1,
            new KeyOperation.Order(KeyOperation.Order.Field.CREATE_REVISION, false),
            KeyOperation.Content.ALL,
            KeyOperation.Bounds.NONE);

    private final KeyClient client;
    private final SplittableRandom chance;
    private final Stage stage;
    private @Nullable Turn turn;

    LockLoad(KeyClient client) {
        this.client = client;
        this.chance = client.chance;
        this.stage = client.stage;
    }

    void step() {
        long ttlSeconds = TTLS_SECONDS.get(chance.nextInt(TTLS_SECONDS.size()));
        long id = chance.nextBoolean() ? 0 : chance.nextLong();
        client.send(new KeyCommand.Grant(KeyWay.NAMESPACE, "", id, ttlSeconds), call -> {
            if (call.answer() instanceof KeyResult.Alive alive && !stage.isStopped) {
                turn = new Turn(alive, KeyLeaseChecker.promisedUntil(call, alive));
                turn.begin();
            } else {
                client.pause(1_000, this::step);
            }
        });
    }

    /** Leaves the present lease to expire. */
    void stop() {
        if (turn != null) {
            turn.end(Long.MAX_VALUE);
        }
    }

    /** The life of one lease. */
    private final class Turn {
        private final long lease;
        private final long ttlSeconds;
        private final Key key;
        private long promisedUntilNanos;
        private long heldSinceNanos;
        private boolean isOver;

        Turn(KeyResult.Alive alive, long promisedUntilNanos) {
            this.lease = alive.lease();
            this.ttlSeconds = alive.ttlSeconds();
            this.key = Key.of("/lock/" + Long.toHexString(lease));
            this.promisedUntilNanos = promisedUntilNanos;
        }

        void begin() {
            later(1_000, this::keepAlive);
            enqueue();
        }

        private void later(int millisMax, Runnable then) {
            client.pause(millisMax, () -> {
                if (!isOver) {
                    then.run();
                }
            });
        }

        private void keepAlive() {
            later(1_000, this::keepAlive);
            client.send(new KeyCommand.KeepAlive(KeyWay.NAMESPACE, "", lease), call -> {
                if (call.answer() instanceof KeyResult.Alive alive) {
                    if (alive.ttlSeconds() > 0) {
                        promisedUntilNanos = Math.max(promisedUntilNanos, KeyLeaseChecker.promisedUntil(call, alive));
                    } else {
                        end(Long.MAX_VALUE); // the lock must be safe even if this answer had never come
                    }
                }
            });
        }

        /** A second key shows whether the keys of a lease go together. Other clients overwrite and delete it. */
        private void enqueue() {
            KeyComparison isMissing =
                    KeyComparison.of(key, KeyComparison.Field.CREATE_REVISION, KeyComparison.Relation.EQUAL, 0);
            List<KeyOperation> puts = List.of(
                    KeyOperation.Put.of(key, client.newValue(), lease),
                    KeyOperation.Put.of(KeyLoad.anyKey(chance), client.newValue(), lease),
                    OLDEST);
            client.write(new KeyOperation.Branch(List.of(isMissing), puts, List.of(OLDEST)), call -> {
                if (call.answer() instanceof KeyResult.Branched branched) {
                    look(branched.results().get(branched.results().size() - 1));
                } else {
                    later(500, this::enqueue);
                }
            });
        }

        private void look(@Nullable KeyResult oldest) {
            if (oldest instanceof KeyResult.Found found
                    && found.records().stream().anyMatch(record -> record.key().equals(key))) {
                heldSinceNanos = stage.now();
                later(1_500, this::work);
            } else {
                later(400, () -> client.read(OLDEST, Call.Kind.LINEARIZABLE, call -> look(call.answer())));
            }
        }

        /** The work needs the cluster, so a holder keeps the lock through an outage. */
        private void work() {
            client.read(OLDEST, Call.Kind.LINEARIZABLE, call -> later(300, call.hasRun() ? this::leave : this::work));
        }

        private void leave() {
            if (ttlSeconds <= 3 && chance.nextInt(3) == 0) {
                end(Long.MAX_VALUE);
            } else {
                end(stage.now());
                revoke();
            }
        }

        private void revoke() {
            client.send(new KeyCommand.Revoke(KeyWay.NAMESPACE, "", lease), call -> {
                if (call.answer() == null) {
                    client.pause(1_000, this::revoke);
                }
            });
        }

        void end(long releasedNanos) {
            if (isOver) {
                return;
            }
            isOver = true;
            long untilNanos = Math.min(releasedNanos, promisedUntilNanos);
            if (heldSinceNanos != 0 && heldSinceNanos < untilNanos) {
                stage.journal.holds.add(new Journal.Hold(client.name, heldSinceNanos, untilNanos));
            }
            client.pause(300, LockLoad.this::step);
        }
    }
}
