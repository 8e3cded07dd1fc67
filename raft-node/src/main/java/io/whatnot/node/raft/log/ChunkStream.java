package io.whatnot.node.raft.log;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import org.jspecify.annotations.Nullable;

/** A stream whose bytes arrive in chunks. For one reader at a time. */
abstract class ChunkStream extends InputStream {
    private byte @Nullable [] chunk = {};
    private int position;

    /** Waits for the next chunk; null at the end. */
    abstract byte @Nullable [] nextChunk() throws IOException, InterruptedException;

    @Override
    public final int read() throws IOException {
        byte[] bytes = unread();
        return bytes == null ? -1 : bytes[position++] & 0xff;
    }

    @Override
    public final int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        byte[] bytes = unread();
        if (bytes == null) {
            return -1;
        }
        int count = Math.min(length, bytes.length - position);
        System.arraycopy(bytes, position, into, offset, count);
        position += count;
        return count;
    }

    /** Returns a chunk with unread bytes; null at the end. */
    private byte @Nullable [] unread() throws IOException {
        try {
            while (chunk != null && position == chunk.length) {
                chunk = nextChunk();
                position = 0;
            }
            return chunk;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }
}
