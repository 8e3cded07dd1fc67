package io.whatnot.core.testing.etcd;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import io.whatnot.core.time.Scheduler;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends the calls of one load to a node, and writes them down. It leaves the node after a failure, and now and then. */
final class KeyClient {
    private static final Result GIVEN_UP = new Result.Refused(ErrorCode.TIMEOUT, "the client has given up");

    final String name;
    final SplittableRandom chance;
    final KeyWay way;
    final Stage stage;
    private int node;
    private long values;

    KeyClient(String name, Stage stage, KeyWay way, SplittableRandom chance) {
        this.name = name;
        this.stage = stage;
        this.way = way;
        this.chance = chance;
        move();
    }

    int node() {
        return node;
    }

    void move() {
        node = chance.nextInt(way.nodes());
    }

    /** A value that no other put has. */
    Value newValue() {
        return Value.of((name + "/" + ++values).getBytes(StandardCharsets.UTF_8), "");
    }

    void write(KeyOperation operation, Consumer<Call> then) {
        send(new KeyCommand.Write(KeyWay.NAMESPACE, "", operation), then);
    }

    void send(KeyCommand command, Consumer<Call> then) {
        KeyOperation operation = command instanceof KeyCommand.Write write ? write.operation() : null;
        way.write(node, command, new Pending(Call.Kind.LINEARIZABLE, command, operation, then));
    }

    void read(KeyOperation.Get get, Call.Kind kind, Consumer<Call> then) {
        way.read(node, get, kind == Call.Kind.LINEARIZABLE, new Pending(kind, null, get, then));
    }

    /** Goes on after a random pause, unless the workload has stopped. */
    void pause(int millisMax, Runnable then) {
        stage.scheduler.schedule(chance.nextInt(millisMax + 1), () -> {
            if (!stage.isStopped) {
                then.run();
            }
        });
    }

    private final class Pending implements Consumer<Result> {
        private final int at = node;
        private final String nodeName = way.name(node);
        private final long begunNanos = stage.now();
        private final Call.Kind kind;
        private final @Nullable KeyCommand command;
        private final @Nullable KeyOperation operation;
        private final Consumer<Call> then;
        private final Scheduler.Timer patience;
        private boolean isOver;

        Pending(Call.Kind kind, @Nullable KeyCommand command, @Nullable KeyOperation operation, Consumer<Call> then) {
            this.kind = kind;
            this.command = command;
            this.operation = operation;
            this.then = then;
            stage.callsUnderWay++;
            this.patience = stage.scheduler.schedule(chance.nextInt(4) == 0 ? 8_000 : 2_000, this::giveUp);
        }

        private void giveUp() {
            way.reconnect(at);
            accept(GIVEN_UP);
        }

        @Override
        public void accept(Result result) {
            if (isOver) {
                return;
            }
            isOver = true;
            patience.cancel();
            stage.callsUnderWay--;
            Call call = new Call(nodeName, kind, command, operation, begunNanos, stage.now(), result);
            stage.journal.calls.add(call);
            boolean hasFailed = result instanceof Result.Refused refused && refused.code() != ErrorCode.LOCKED;
            if (hasFailed) {
                stage.failed(call::toString);
            }
            if (hasFailed || chance.nextInt(50) == 0) {
                move();
            }
            then.accept(call);
        }
    }
}
