package io.whatnot.core.wire.plain;

import io.grpc.Drainable;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Writes the frames of one stream, on the connection's event loop. The stream's end is a step in the same queue, so it
 * does not overtake a message.
 */
final class PlainSender {
    /** As in gRPC, a stream is ready while fewer bytes than this are not in the socket yet. */
    private static final int READY_BELOW_BYTES = 32 << 10;

    private final PlainConnection connection;
    private final int number;
    private final Runnable ready;
    private final Consumer<Status> failed;
    private final Queue<Runnable> steps = new ConcurrentLinkedQueue<>();
    private final AtomicLong unsentBytes = new AtomicLong();
    private final Runnable resume = this::resume;
    private volatile boolean isOver;
    private boolean isPaused = true;
    private boolean awaitsRoom;
    private boolean isRunning;

    /**
     * Creates a sender that queues its steps until {@link #begin}.
     *
     * @param ready called on the event loop when {@link #isReady} has become true
     * @param failed called on the event loop if a step fails
     */
    PlainSender(PlainConnection connection, int number, Runnable ready, Consumer<Status> failed) {
        this.connection = connection;
        this.number = number;
        this.ready = ready;
        this.failed = failed;
    }

    /** Call it on the event loop. */
    void begin() {
        isPaused = false;
        runSteps();
    }

    /** Drops all steps, and takes no more. For any thread. */
    void end() {
        isOver = true;
        steps.clear();
        onLoop(() -> connection.stopWaiting(resume));
    }

    boolean isReady() {
        return !isOver && unsentBytes.get() < READY_BELOW_BYTES;
    }

    /** @param message as gRPC's marshaller for protobuf gives it: it knows its length, and is encoded when it is read */
    void send(InputStream message) {
        int length = lengthOf(message);
        unsentBytes.addAndGet(PlainConnection.HEADER_BYTES + length);
        then(() -> write(message, length));
    }

    /** Runs a step on the event loop, after all earlier ones, unless the stream has ended by then. For any thread. */
    void then(Runnable step) {
        if (!isOver) {
            steps.add(step);
            onLoop(this::runSteps);
        }
    }

    /** Call it in a step. */
    void writeReceipt(long messages) {
        connection
                .context()
                .writeAndFlush(connection
                        .frame(PlainConnection.RECEIPT, number, Long.BYTES)
                        .writeLong(messages));
    }

    private void onLoop(Runnable task) {
        if (connection.context().executor().inEventLoop()) {
            task.run();
            return;
        }
        try {
            connection.context().executor().execute(task);
        } catch (RejectedExecutionException stopped) {
            steps.clear(); // the loop has closed its connections
        }
    }

    private void resume() {
        awaitsRoom = false;
        runSteps();
    }

    private void runSteps() {
        if (isPaused || awaitsRoom || isRunning) {
            return;
        }
        isRunning = true;
        try {
            while (!isOver && !steps.isEmpty()) {
                if (!connection.hasRoom()) {
                    awaitsRoom = true;
                    connection.awaitRoom(resume);
                    return;
                }
                Runnable step = steps.poll();
                if (step != null) {
                    step.run();
                }
            }
        } catch (Throwable e) { // a stream that has lost a message must not go on
            failed.accept(Status.fromThrowable(e));
        } finally {
            isRunning = false;
        }
    }

    private void write(InputStream message, int length) {
        if (length > PlainConnection.LENGTH_MAX) {
            throw PlainMessages.tooLarge(length, PlainConnection.LENGTH_MAX).asRuntimeException();
        }
        ByteBuf frame = connection.frame(PlainConnection.MESSAGE, number, length);
        boolean isWhole = false;
        try {
            ((Drainable) message).drainTo(new ByteBufOutputStream(frame));
            isWhole = true;
        } catch (IOException e) {
            throw new AssertionError("writing to memory does not fail", e);
        } finally {
            if (!isWhole) {
                frame.release();
            }
        }
        connection.context().writeAndFlush(frame).addListener(written -> sent(PlainConnection.HEADER_BYTES + length));
    }

    private void sent(int bytes) {
        long before = unsentBytes.getAndAdd(-bytes);
        if (before >= READY_BELOW_BYTES && before - bytes < READY_BELOW_BYTES) {
            ready.run();
        }
    }

    private static int lengthOf(InputStream message) {
        try {
            return message.available();
        } catch (IOException e) {
            throw new AssertionError("a message in memory knows its length", e);
        }
    }
}
