package io.whatnot.core.engine.watch;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.ExtensionRegistryLite;
import io.whatnot.core.engine.EncodedEvent;
import io.whatnot.core.protocol.v1.V1;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The latest events of one namespace on this node, so that a watch can continue where it was. They are kept encoded in a few large
 * arrays, the chunks: a hundred thousand events cost the garbage collector next to nothing. A watch that catches up decodes them.
 *
 * <p>Bounded by count and bytes. What no longer fits is forgotten from the oldest on, and a watch that would need it is told
 * COMPACTED. Not thread-safe.
 */
public final class EventHistory {
    /** A full history has at least this many chunks, so that giving one back costs little history. */
    private static final int CHUNKS_MIN = 32;

    private static final int CHUNK_BYTES_MIN = 1 << 10;
    private static final int CHUNK_BYTES_MAX = 256 << 10;

    /** Before the events of a revision: its number, how many bytes and events follow, whether the namespace was dropped. */
    private static final int HEADER_BYTES = Long.BYTES + 2 * Integer.BYTES + 1;

    /**
     * All that happened in the namespace at one revision.
     *
     * @param revision the revision
     * @param events what watchers see, in order
     * @param dropped whether the namespace was dropped then
     */
    public record Changes(long revision, List<EncodedEvent> events, boolean dropped) {}

    /** Whole revisions, one after the other. */
    private static final class Chunk {
        final byte[] bytes;
        /** What is before was forgotten. */
        int start;

        int end;
        long lastRevision;

        Chunk(byte[] bytes) {
            this.bytes = bytes;
        }
    }

    private final int eventsMax;
    private final long bytesMax;
    private final Deque<Chunk> chunks = new ArrayDeque<>();
    /** Of a forgotten chunk, for the next one: a history that is full makes no garbage. */
    private byte @Nullable [] spare;

    private long floor;
    private long events;
    private long bytes;

    /**
     * An empty history.
     *
     * @param floor the revision before the first it can have
     */
    public EventHistory(long floor, int eventsMax, long bytesMax) {
        this.floor = floor;
        this.eventsMax = eventsMax;
        this.bytesMax = bytesMax;
    }

    /** Adds what happened, and forgets what no longer fits. The latest revision is kept whatever its size. */
    public void add(Changes added) {
        int size = 0;
        for (EncodedEvent event : added.events) {
            size += CodedOutputStream.computeMessageSizeNoTag(event.message);
        }
        Chunk chunk = chunkFor(HEADER_BYTES + size);
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(chunk.bytes, chunk.end, HEADER_BYTES + size);
            out.writeFixed64NoTag(added.revision);
            out.writeFixed32NoTag(size);
            out.writeFixed32NoTag(added.events.size());
            out.writeBoolNoTag(added.dropped);
            for (EncodedEvent event : added.events) {
                out.writeMessageNoTag(event.message);
            }
            out.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new AssertionError("an event takes another number of bytes than it said", e);
        }
        chunk.end += HEADER_BYTES + size;
        chunk.lastRevision = added.revision;
        events += added.events.size();
        while ((events > eventsMax || bytes > bytesMax)
                && header(chunks.element()).getLong() < added.revision) {
            forgetOldest();
        }
    }

    /** The chunk to write so many bytes to. */
    private Chunk chunkFor(int size) {
        Chunk last = chunks.peekLast();
        if (last != null && last.bytes.length - last.end >= size) {
            return last;
        }
        byte[] array = spare;
        spare = null;
        if (array == null || array.length < size) {
            bytes -= array == null ? 0 : array.length;
            // A small history grows by doubling.
            long usual = Math.min(Math.max(CHUNK_BYTES_MIN, bytes), Math.min(CHUNK_BYTES_MAX, bytesMax / CHUNKS_MIN));
            array = new byte[(int) Math.max(size, usual)];
            bytes += array.length;
        }
        Chunk next = new Chunk(array);
        chunks.addLast(next);
        return next;
    }

    private void forgetOldest() {
        Chunk oldest = chunks.element();
        ByteBuffer header = header(oldest);
        floor = header.getLong();
        int size = header.getInt();
        events -= header.getInt();
        oldest.start += HEADER_BYTES + size;
        if (oldest.start == oldest.end) {
            chunks.remove();
            if (spare == null) {
                spare = oldest.bytes;
            } else {
                bytes -= oldest.bytes.length;
            }
        }
    }

    /** The header of the first revision in a chunk. */
    private static ByteBuffer header(Chunk chunk) {
        return ByteBuffer.wrap(chunk.bytes, chunk.start, HEADER_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN); // as protobuf writes
    }

    /** Forgets the oldest chunk and gives its memory back. False if there is none. */
    boolean shrink() {
        Chunk oldest = chunks.peek();
        if (oldest == null) {
            return false;
        }
        while (chunks.peek() == oldest) {
            forgetOldest();
        }
        bytes -= spare == null ? 0 : spare.length;
        spare = null;
        return true;
    }

    /** The revision that a watch can continue after, at the earliest. */
    public long floor() {
        return floor;
    }

    /** How much memory the events take. */
    public long bytes() {
        return bytes;
    }

    /** Reads what happened after a revision. To be used before anything else is added. */
    public Reader after(long revision) {
        return new Reader(revision);
    }

    /** Decodes one revision after the other. */
    public final class Reader {
        private final Iterator<Chunk> left = chunks.iterator();
        private final long after;
        private @Nullable CodedInputStream in;

        private Reader(long after) {
            this.after = after;
        }

        /** The next revision, or null after the last. */
        public @Nullable Changes next() {
            try {
                while (true) {
                    CodedInputStream chunk = in;
                    if (chunk == null || chunk.isAtEnd()) {
                        if (!left.hasNext()) {
                            return null;
                        }
                        Chunk next = left.next();
                        in = next.lastRevision > after
                                ? CodedInputStream.newInstance(next.bytes, next.start, next.end - next.start)
                                : null;
                        continue;
                    }
                    long revision = chunk.readFixed64();
                    int size = chunk.readFixed32();
                    int count = chunk.readFixed32();
                    boolean dropped = chunk.readBool();
                    if (revision > after) {
                        return new Changes(revision, events(chunk, count), dropped);
                    }
                    chunk.skipRawBytes(size);
                }
            } catch (IOException e) {
                throw new AssertionError("the history can't be decoded", e);
            }
        }

        private static List<EncodedEvent> events(CodedInputStream in, int count) throws IOException {
            List<EncodedEvent> events = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                events.add(
                        EncodedEvent.of(in.readMessage(V1.Event.parser(), ExtensionRegistryLite.getEmptyRegistry())));
            }
            return events;
        }
    }
}
