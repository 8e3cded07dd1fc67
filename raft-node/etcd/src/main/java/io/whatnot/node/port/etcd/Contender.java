package io.whatnot.node.port.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.core.engine.keys.KeyCaller;
import io.whatnot.core.engine.keys.KeyWatchRequest;
import io.whatnot.core.engine.keys.WriteTrail;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyComparison.Field;
import io.whatnot.core.model.KeyComparison.Relation;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyOperation.Branch;
import io.whatnot.core.model.KeyOperation.Content;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Keyed;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Value;
import io.whatnot.core.wire.Peer;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdError;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call of Lock or Campaign: it puts its key into a {@linkplain Queues queue}, and waits until no older key is left.
 * The client gets its turn only from a command or a linearizable read that shows its key as the oldest. A call that ends
 * in another way takes its key out again. Runs on the call's thread.
 *
 * <p>A client that gives up on one node often calls another with the same lease, and so with the same key. The first
 * call's delete may then arrive late, and must not take the turn from the second. So each call puts the key, also if it
 * exists, and deletes it only if that put is still the latest.
 */
final class Contender implements NextChange.Listener {
    /** Makes the reply for a client whose key has the turn at a revision. */
    interface Turn {
        Message reply(KeyRecord key, long revision);
    }

    /**
     * What a request asks for.
     *
     * @param lost the error if the key is deleted while it waits
     */
    record Wish(ByteString name, long lease, ByteString value, Turn turn, EtcdError lost) {}

    private final EtcdCall call;
    private final Queues queues;
    private final Wish wish;
    private final KeyRange queue;
    private final WriteTrail puts;
    private final Runnable leave;
    private final Patience patience;
    /** Waits for a leader, and still works after the client has gone or its credentials have expired. */
    private final KeyCaller cleaner;

    /** The key as this call has put it; null before that. */
    private @Nullable KeyRecord own;

    private @Nullable NextChange wait;
    private boolean mayHavePut;
    private boolean hasFailed;

    private Contender(EtcdCall call, Queues queues, Wish wish, Runnable leave) {
        this.call = call;
        this.queues = queues;
        this.wish = wish;
        this.queue = Queues.range(wish.name());
        this.puts = queues.trail();
        this.leave = () -> {
            puts.close();
            leave.run();
        };
        this.patience = queues.patience(call);
        Peer peer = call.caller().peer();
        this.cleaner = new KeyCaller(
                new Peer(peer.origin(), peer.user(), peer.isNode(), Peer.FOR_GOOD, 0),
                call.caller().connection(),
                false);
    }

    /** Serves a call whose request turns into a wish. */
    static <Q extends Message> EtcdCall.Listener<Q> serve(EtcdCall call, Queues queues, Function<Q, Wish> wishes) {
        return new EtcdCall.Listener<>() {
            private @Nullable Contender contender;

            @Override
            public void request(Q request) {
                try {
                    KvRequests.requireSmall(request);
                    contender = new Contender(call, queues, wishes.apply(request), queues.enter(request));
                    contender.begin();
                } catch (BadRequest bad) {
                    call.fail(bad.error());
                }
            }

            @Override
            public void cancelled() {
                if (contender != null) {
                    contender.withdraw();
                }
            }
        };
    }

    private void begin() {
        queues.withLease(call, wish.lease(), this::enqueue, this::failWithoutKey);
    }

    /** The put can be repeated without harm. After an unknown outcome, this is how the call learns about its key. */
    private void enqueue(long lease) {
        if (hasFailed && !mayHavePut) {
            failWithoutKey(wish.lost());
            return;
        }
        Key key = Queues.key(wish.name(), lease);
        Branch enqueue = all(
                KeyOperation.Put.of(key, KvRequests.value(wish.value()), lease),
                Queues.first(KeyRange.of(key), Content.WITHOUT_VALUES),
                Queues.first(queue, Content.WITHOUT_VALUES));
        queues.write(call, mayHavePut ? cleaner : call.caller(), enqueue, puts, result -> {
            if (result instanceof Keyed keyed && keyed.result() instanceof KeyResult.Branched branched) {
                enqueued(branched.results(), keyed.revision());
                return;
            }
            mayHavePut |= result instanceof Refused refused && refused.code() == ErrorCode.TIMEOUT;
            if (!mayHavePut || !patience.repeats(result, () -> enqueue(lease))) {
                failWithoutKey(EtcdErrors.ofQueue(result));
            }
        });
    }

    private void enqueued(List<KeyResult> results, long revision) {
        patience.reset();
        KeyRecord mine = Objects.requireNonNull(Queues.found(results.get(1)));
        KeyRecord first = Objects.requireNonNull(Queues.found(results.get(2)));
        own = mine;
        if (hasFailed) {
            delete(mine);
        } else if (first.createRevision() == mine.createRevision()) {
            succeed(mine, revision);
        } else {
            look();
        }
    }

    /** Reads this call's key and the one before it at one revision. */
    private void look() {
        if (hasFailed) {
            return;
        }
        KeyRecord mine = Objects.requireNonNull(own);
        Branch look = new Branch(
                List.of(KeyComparison.of(mine.key(), Field.CREATE_REVISION, Relation.EQUAL, mine.createRevision())),
                List.of(Queues.lastBefore(queue, mine.createRevision())),
                List.of());
        queues.run(call, call.caller().needingLeader(false), look, result -> {
            if (hasFailed) {
                return;
            }
            if (result instanceof Keyed keyed && keyed.result() instanceof KeyResult.Branched branched) {
                patience.reset();
                looked(mine, branched, keyed.revision());
            } else {
                lookAgainOrFail(result);
            }
        });
    }

    private void looked(KeyRecord mine, KeyResult.Branched seen, long revision) {
        if (!seen.conditionsHeld()) {
            failWithoutKey(wish.lost());
            return;
        }
        KeyRecord before = Queues.found(seen.results().get(0));
        if (before == null) {
            succeed(mine, revision);
        } else {
            wait = queues.await(call, List.of(deleteOf(before, revision), deleteOf(mine, revision)), this);
        }
    }

    private static KeyWatchRequest deleteOf(KeyRecord record, long afterRevision) {
        return new KeyWatchRequest(0, KeyRange.of(record.key()), afterRevision + 1, false, true, false, false, false);
    }

    @Override
    public void changed(KeyChange change) {
        look();
    }

    @Override
    public void missed() {
        look();
    }

    @Override
    public void refused(Refused why) {
        lookAgainOrFail(why);
    }

    private void lookAgainOrFail(Result failure) {
        if (!patience.repeats(failure, this::look)) {
            call.fail(EtcdErrors.ofQueue(failure));
            withdraw();
        }
    }

    private void succeed(KeyRecord mine, long revision) {
        leave.run();
        call.reply(wish.turn().reply(mine, revision));
    }

    private void failWithoutKey(EtcdError error) {
        hasFailed = true;
        leave.run();
        call.fail(error);
    }

    /** The client will not get its turn from this call. If the put is under way, its answer continues here. */
    private void withdraw() {
        if (hasFailed) {
            return;
        }
        hasFailed = true;
        if (wait != null) {
            wait.close();
        }
        if (own != null) {
            patience.reset();
            delete(own);
        }
    }

    /** If this fails for good, the key stays until its lease ends. */
    private void delete(KeyRecord mine) {
        if (mine.version() == 1 || !mayHavePut) {
            delete(mine, mine.version() > 1);
            return;
        }
        // The earlier puts may be this call's own. After a linearizable read, this node has applied them all.
        queues.run(call, cleaner, Queues.first(KeyRange.of(mine.key()), Content.WITHOUT_VALUES), result -> {
            if (!patience.repeats(result, () -> delete(mine))) {
                delete(mine, puts.count(mine.createRevision(), mine.modRevision()) < mine.version());
            }
        });
    }

    private void delete(KeyRecord mine, boolean isSharedWithEarlierCall) {
        KeyOperation delete = new KeyOperation.Delete(KeyRange.of(mine.key()), false);
        if (isSharedWithEarlierCall) {
            // An earlier call with this lease may have been given the turn, so the oldest key stays.
            KeyComparison isOldest = new KeyComparison(
                    queue, Field.CREATE_REVISION, Relation.GREATER, mine.createRevision() - 1, Value.NONE);
            delete = new Branch(List.of(isOldest), List.of(), List.of(delete));
        }
        KeyComparison isLatestPut =
                KeyComparison.of(mine.key(), Field.MOD_REVISION, Relation.EQUAL, mine.modRevision());
        queues.run(call, cleaner, new Branch(List.of(isLatestPut), List.of(delete), List.of()), result -> {
            if (!patience.repeats(result, () -> delete(mine, isSharedWithEarlierCall))) {
                failWithoutKey(wish.lost()); // the transport counts a cancelled call until it ends
            }
        });
    }

    private static Branch all(KeyOperation... operations) {
        return new Branch(List.of(), List.of(operations), List.of());
    }
}
