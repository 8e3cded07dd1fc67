package io.whatnot.core.engine.watch;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.whatnot.core.model.Revision;
import java.io.IOException;
import java.lang.ref.WeakReference;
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
 * <p>Bounded by count and bytes. The oldest events are discarded first, and a watch that needs them ends with
 * COMPACTED. Not thread-safe.
 */
public final class EventHistory {
    /** A full history has at least this many chunks, so that freeing a chunk discards few events. */
    private static final int CHUNKS_MIN = 32;

    private static final int CHUNK_BYTES_MIN = 1 << 10;
    private static final int CHUNK_BYTES_MAX = 256 << 10;

    private static final int LARGE_BYTES = 16 << 10;

    /** The header of a revision: its number, byte count, event count, and whether the namespace was dropped. */
    private static final int HEADER_BYTES = Long.BYTES + 2 * Integer.BYTES + 1;

    /**
     * All that happened in the namespace at one revision.
     *
     * @param revision the revision
     * @param events what watchers see, in order
     * @param dropped whether the namespace was dropped then
     */
    public record Changes(long revision, List<SharedEvent> events, boolean dropped) {}

    /** A sequence of complete revisions. */
    private static final class Chunk {
        final byte[] bytes;
        /** The offset of the oldest revision that has not been discarded. */
        int start;

        int end;
        long lastRevision;

        Chunk(byte[] bytes) {
            this.bytes = bytes;
        }
    }

    private final String namespace;
    private final int eventsMax;
    private final long bytesMax;
    private final Deque<Chunk> chunks = new ArrayDeque<>();
    /** The array of a discarded chunk, reused for the next chunk so that a full history creates no garbage. */
    private byte @Nullable [] spare;

    /** The large revision that was added or read last. Lanes that need it share its events and their messages. */
    private @Nullable WeakReference<Changes> lastLarge;

    private long floor;
    private long events;
    private long bytes;

    /**
     * An empty history.
     *
     * @param floor the history contains only revisions after this one
     */
    public EventHistory(String namespace, long floor, int eventsMax, long bytesMax) {
        this.namespace = namespace;
        this.floor = floor;
        this.eventsMax = eventsMax;
        this.bytesMax = bytesMax;
    }

    /** Adds a revision and discards the oldest ones that no longer fit. The latest is kept whatever its size. */
    public void add(Changes added) {
        int size = 0;
        for (SharedEvent each : added.events) {
            size += StoredEvent.size(each.event);
        }
        Chunk chunk = chunkFor(HEADER_BYTES + size);
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(chunk.bytes, chunk.end, HEADER_BYTES + size);
            out.writeFixed64NoTag(added.revision);
            out.writeFixed32NoTag(size);
            out.writeFixed32NoTag(added.events.size());
            out.writeBoolNoTag(added.dropped);
            for (SharedEvent each : added.events) {
                StoredEvent.write(each.event, out);
            }
            out.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new AssertionError("an event takes another number of bytes than it said", e);
        }
        chunk.end += HEADER_BYTES + size;
        chunk.lastRevision = added.revision;
        events += added.events.size();
        remember(added, size);
        while ((events > eventsMax || bytes > bytesMax)
                && header(chunks.element()).getLong() < added.revision) {
            forgetOldest();
        }
    }

    private Changes remember(Changes changes, int size) {
        if (size >= LARGE_BYTES) {
            lastLarge = new WeakReference<>(changes);
        }
        return changes;
    }

    /** Returns a chunk with room for {@code size} bytes. */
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
        raiseFloor(header.getLong());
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

    /** Discards the oldest chunk and frees its memory. Returns false if there is none. */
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

    /** The oldest revision after which a watch can resume. */
    public long floor() {
        return floor;
    }

    /** Records that events up to this revision are missing. */
    void raiseFloor(long revision) {
        floor = Math.max(floor, revision);
    }

    /** How much memory the events take. */
    public long bytes() {
        return bytes;
    }

    /** Returns a reader for the changes after a revision. It is valid only until the next addition. */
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
                    if (revision <= after) {
                        chunk.skipRawBytes(size);
                        continue;
                    }
                    Changes known = lastLarge == null ? null : lastLarge.get();
                    if (known != null && known.revision == revision) {
                        chunk.skipRawBytes(size);
                        return known;
                    }
                    return remember(new Changes(revision, events(new Revision(revision), chunk, count), dropped), size);
                }
            } catch (IOException e) {
                throw new AssertionError("the history can't be decoded", e);
            }
        }

        private List<SharedEvent> events(Revision revision, CodedInputStream in, int count) throws IOException {
            List<SharedEvent> events = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                events.add(new SharedEvent(StoredEvent.read(namespace, revision, in)));
            }
            return events;
        }
    }
}
