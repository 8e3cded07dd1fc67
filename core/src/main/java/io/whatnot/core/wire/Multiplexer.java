package io.whatnot.core.wire;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets many calls share one stream. It gives each call an id, and finds the call again when its answer arrives.
 *
 * <p>Each call leaves exactly once: it is taken, or it fails because the stream has ended. This holds even if one thread
 * adds a call while another ends the stream. Callers must limit the number of calls.
 *
 * @param <C> what the caller needs to handle an answer
 */
public final class Multiplexer<C> {
    private final Map<Long, C> calls = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private final BiConsumer<C, String> fail;
    private volatile @Nullable String whyEnded;

    /** @param fail gets each call that the ended stream can't answer, with the reason */
    public Multiplexer(BiConsumer<C, String> fail) {
        this.fail = fail;
    }

    /** A new id, which is never 0. Use it directly for a call whose answer does not matter. */
    public long nextId() {
        return lastId.incrementAndGet();
    }

    /** Adds a call and returns its id. If the stream has ended, the call fails before this method returns. */
    public long add(C call) {
        long id = nextId();
        calls.put(id, call);
        String why = whyEnded;
        if (why != null) {
            fail(id, why);
        }
        return id;
    }

    /** Removes and returns a call; null if the id is unknown, or the call has already left. */
    public @Nullable C take(long id) {
        return calls.remove(id);
    }

    /** A live, read-only view of the unanswered calls, by id. */
    public Map<Long, C> unanswered() {
        return Collections.unmodifiableMap(calls);
    }

    /** Fails all unanswered and all future calls. */
    public void end(String why) {
        whyEnded = why;
        calls.keySet().forEach(id -> fail(id, why));
    }

    /** Whether {@link #end} was called. */
    public boolean hasEnded() {
        return whyEnded != null;
    }

    private void fail(long id, String why) {
        C call = take(id);
        if (call != null) {
            fail.accept(call, why);
        }
    }
}
