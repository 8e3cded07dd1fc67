package io.whatnot.node.raft.log;

import io.whatnot.core.state.State;
import io.whatnot.core.state.image.ImageWriter;
import io.whatnot.node.raft.base.Threads;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The image of a state as a stream. A thread encodes it a little ahead of the reader. The JDK's piped streams would fail
 * when the pool's thread that read last has ended.
 */
final class ImageStream extends ChunkStream {
    private static final ThreadFactory THREADS = Threads.named("whatnot-image-");
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int CHUNKS_AHEAD = 8;
    private static final long CHECK_MILLIS = 100;
    private static final byte[] END = {};

    private final BlockingQueue<byte[]> chunks = new ArrayBlockingQueue<>(CHUNKS_AHEAD);
    private final Thread encoder;

    ImageStream(State state) {
        encoder = THREADS.newThread(() -> encode(state));
        encoder.start();
    }

    private void encode(State state) {
        OutputStream queue = new OutputStream() {
            @Override
            public void write(int oneByte) throws IOException {
                put(new byte[] {(byte) oneByte});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                put(Arrays.copyOfRange(bytes, offset, offset + length));
            }
        };
        try {
            ImageWriter.write(state, new BufferedOutputStream(queue, CHUNK_BYTES));
            put(END);
        } catch (IOException closed) {
            chunks.clear();
        }
    }

    private void put(byte[] chunk) throws InterruptedIOException {
        try {
            chunks.put(chunk);
        } catch (InterruptedException closed) {
            throw new InterruptedIOException();
        }
    }

    /** The encoder can also die of a full heap, and then reports nothing. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    byte @Nullable [] nextChunk() throws IOException, InterruptedException {
        while (encoder.isAlive() || !chunks.isEmpty()) {
            byte[] chunk = chunks.poll(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            if (chunk != null) {
                return chunk == END ? null : chunk;
            }
        }
        throw new IOException("the encoding of the snapshot has stopped");
    }

    @Override
    public void close() {
        encoder.interrupt();
    }
}
