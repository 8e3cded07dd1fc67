package io.whatnot.node.port.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.core.engine.keys.KeyCaller;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.engine.keys.KeyWatchRequest;
import io.whatnot.core.engine.keys.WriteTrail;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyOperation.Bounds;
import io.whatnot.core.model.KeyOperation.Content;
import io.whatnot.core.model.KeyOperation.Order;
import io.whatnot.core.model.KeyQuery;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Keyed;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdError;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys behind etcd's locks and elections, and the calls that read and write them. Each lock or election is a queue of
 * keys {@code NAME/LEASE}, and the key that was created first has the turn. Go's recipes use the same keys, so their
 * locks and those of our services exclude each other.
 */
final class Queues {
    /** The most calls on a node that wait for a turn or observe an election. A large request counts once for each KiB. */
    static final int WAITING_MAX = 10_000;

    /** The ttl of the lease that a request without a lease gets. */
    private static final long TTL_SECONDS = 60;

    private final KeyService keys;
    private final Scheduler scheduler;
    private final Semaphore places = new Semaphore(WAITING_MAX);

    Queues(KeyService keys, Scheduler scheduler) {
        this.keys = keys;
        this.scheduler = scheduler;
    }

    /** All keys of a queue. */
    static KeyRange range(ByteString name) {
        return KeyRange.withPrefix(
                Key.wrap(name.concat(ByteString.copyFromUtf8("/")).toByteArray()));
    }

    static Key key(ByteString name, long lease) {
        return Key.wrap(name.concat(ByteString.copyFromUtf8("/" + Long.toString(lease, 16)))
                .toByteArray());
    }

    /** A key that a client names. */
    static Key named(ByteString key) throws BadRequest {
        if (key.isEmpty()) {
            throw new BadRequest(EtcdErrors.withoutCode(EtcdErrors.EMPTY_KEY));
        }
        return Key.wrap(key.toByteArray());
    }

    /** Reads the key that has the turn. */
    static KeyOperation first(KeyRange queue, Content content) {
        return new KeyOperation.Get(queue, 0, 1, new Order(Order.Field.CREATE_REVISION, false), content, Bounds.NONE);
    }

    /** Reads the last key that was created before a revision. */
    static KeyOperation lastBefore(KeyRange queue, long revision) {
        return new KeyOperation.Get(
                queue,
                0,
                1,
                new Order(Order.Field.CREATE_REVISION, true),
                Content.WITHOUT_VALUES,
                new Bounds(0, 0, 0, revision - 1));
    }

    /** The only key of a read's result; null if it has none. */
    static @Nullable KeyRecord found(KeyResult result) {
        List<KeyRecord> records = ((KeyResult.Found) result).records();
        return records.isEmpty() ? null : records.get(0);
    }

    /** Takes room for a call that waits, and returns the task that frees it. The task may run more than once. */
    Runnable enter(Message request) throws BadRequest {
        int weight = 1 + request.getSerializedSize() / 1024;
        if (!places.tryAcquire(weight)) {
            throw new BadRequest(new EtcdError(
                    Code.RESOURCE_EXHAUSTED,
                    "this node is at its limit of " + WAITING_MAX
                            + " calls that wait for a lock or an election; try again later, or use another node"));
        }
        AtomicInteger taken = new AtomicInteger(weight);
        return () -> places.release(taken.getAndSet(0));
    }

    // All answers arrive on the call's thread.

    /** Goes on with the given lease, or with a new one for 0. */
    void withLease(EtcdCall call, long lease, LongConsumer then, Consumer<EtcdError> failed) {
        if (lease != 0) {
            then.accept(lease);
            return;
        }
        KeyCaller caller = call.caller();
        keys.write(
                caller,
                new KeyCommand.Grant(keys.namespace(), caller.peer().user(), 0, TTL_SECONDS),
                on(call, result -> {
                    if (result instanceof Keyed keyed && keyed.result() instanceof KeyResult.Alive alive) {
                        then.accept(alive.lease());
                    } else {
                        failed.accept(EtcdErrors.ofQueue(result));
                    }
                }));
    }

    /** Runs an operation. A read is linearizable. */
    void run(EtcdCall call, KeyCaller caller, KeyOperation operation, Consumer<Result> answer) {
        if (operation.mayWrite()) {
            keys.write(
                    caller, new KeyCommand.Write(keys.namespace(), caller.peer().user(), operation), on(call, answer));
        } else {
            keys.read(caller, new KeyQuery.Read(operation), true, on(call, answer));
        }
    }

    WriteTrail trail() {
        return keys.trail();
    }

    /** Runs an operation that writes, and notes it in the trail. */
    void write(EtcdCall call, KeyCaller caller, KeyOperation operation, WriteTrail trail, Consumer<Result> answer) {
        keys.write(
                caller,
                new KeyCommand.Write(keys.namespace(), caller.peer().user(), operation),
                trail,
                on(call, answer));
    }

    /** Runs an operation, and fails the call unless it succeeds. */
    void run(EtcdCall call, KeyOperation operation, Consumer<Keyed> success) {
        run(call, call.caller(), operation, result -> {
            if (EtcdErrors.isSuccess(result)) {
                success.accept((Keyed) result);
            } else {
                call.fail(EtcdErrors.ofQueue(result));
            }
        });
    }

    private static Consumer<Result> on(EtcdCall call, Consumer<Result> answer) {
        return result -> call.execute(() -> answer.accept(result));
    }

    /** Waits for the first change that one of the watches finds. */
    NextChange await(EtcdCall call, List<KeyWatchRequest> watches, NextChange.Listener listener) {
        return new NextChange(keys, call, watches, listener);
    }

    Patience patience(EtcdCall call) {
        return new Patience(scheduler, call);
    }
}
