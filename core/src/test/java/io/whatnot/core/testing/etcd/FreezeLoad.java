package io.whatnot.core.testing.etcd;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** A native client that locks a prefix for a while, and writes below it. Its last write shows how long the lock has lasted. */
public final class FreezeLoad {
    /** The path that is locked. */
    public static final String PATH = "/frozen";

    /** The SDK. Its futures must complete on the thread of the workload. */
    public interface Locker {
        /** Waits for an exclusive lease on the prefix {@link #PATH}. */
        CompletableFuture<Lock> lock();
    }

    /**
     * A lease of the SDK.
     *
     * @param put stores a value at a path, under this lease
     */
    public record Lock(
            long token, BiFunction<String, Value, CompletableFuture<Result.Written>> put, Runnable release) {}

    private final KeyClient client;
    private final Stage stage;
    private final Locker locker;

    FreezeLoad(KeyClient client, Locker locker) {
        this.client = client;
        this.stage = client.stage;
        this.locker = locker;
    }

    void step() {
        locker.lock().whenComplete((lock, failure) -> {
            if (lock == null) {
                client.pause(1_000, this::step);
            } else {
                client.pause(1_500, () -> put(lock));
            }
        });
    }

    private void put(Lock lock) {
        String path = PATH + "/" + client.chance.nextInt(2);
        KeyOperation.Put put = KeyOperation.Put.of(Key.of(path), client.newValue(), 0);
        long begunNanos = stage.now();
        stage.callsUnderWay++;
        lock.put.apply(path, put.value()).whenComplete((written, failure) -> {
            stage.callsUnderWay--;
            Result result = new Result.Refused(ErrorCode.TIMEOUT, String.valueOf(failure));
            if (written != null) {
                long revision = written.revision().value();
                result = new Result.Keyed(revision, new KeyResult.Stored(revision, null));
                stage.journal.freezes.add(new Journal.Freeze(lock.token, revision));
            }
            stage.journal.calls.add(new Call("SDK", Call.Kind.NATIVE, null, put, begunNanos, stage.now(), result));
            lock.release.run();
            client.pause(1_500, this::step);
        });
    }
}
