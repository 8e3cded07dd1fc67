package io.whatnot.core.state.rules;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Target;
import java.util.List;

/**
 * The space left for a list in an answer. An answer must fit into a frame, however long its paths, values and labels
 * are. So a list ends at its item limit, or with the item that brings it to about 1 MiB.
 */
public final class AnswerRoom {
    /** The maximum size of a list without its last item. A frame has room for three such lists. */
    static final int BYTES_MAX = 1 << 20;

    /** The maximum size in bytes of an item's numeric fields and their tags. */
    private static final long NUMBERS = 120;

    private int itemsLeft;
    private long bytesLeft = BYTES_MAX;

    /** Creates room for at most {@code itemsMax} items. */
    public AnswerRoom(int itemsMax) {
        this.itemsLeft = itemsMax;
    }

    /** Whether there is room for another item. */
    public boolean isLeft() {
        return itemsLeft > 0 && bytesLeft > 0;
    }

    /** Counts an item that was added to the answer. */
    public void take(long bytes) {
        itemsLeft--;
        bytesLeft -= bytes;
    }

    // ---- estimated sizes

    public static long bytes(ElementView element) {
        return NUMBERS
                + bytes(element.path())
                + element.value().size()
                + bytes(element.value().contentType())
                + bytes(element.actor().name());
    }

    public static long bytes(KeyRecord record) {
        return NUMBERS
                + record.key().size()
                + record.value().size()
                + bytes(record.value().contentType());
    }

    static long bytes(Result.PolicyView policy) {
        return NUMBERS + bytes(policy.path());
    }

    static long bytes(Result.PoolView pool) {
        return NUMBERS + bytes(pool.path());
    }

    static long bytes(Blocker blocker) {
        return NUMBERS
                + bytes(blocker.target())
                + bytes(blocker.holder().name())
                + bytes(blocker.owner())
                + bytes(blocker.label());
    }

    static long bytes(Result.Waiting waiting) {
        return bytes(waiting.request()) + bytes(waiting.blockers());
    }

    public static long bytes(Result.SessionView session) {
        Actor actor = session.session();
        return NUMBERS + bytes(actor.name()) + bytes(actor.user()) + bytes(actor.role());
    }

    public static long bytes(Result.Traced traced) {
        return bytes(traced.namespace())
                + traced.targets().stream().mapToLong(AnswerRoom::bytes).sum()
                + bytes(traced.request())
                + bytes(traced.blockers());
    }

    private static long bytes(List<Blocker> blockers) {
        return blockers.stream().mapToLong(AnswerRoom::bytes).sum();
    }

    private static long bytes(Target target) {
        AbsolutePath pool = target.pool();
        return NUMBERS + bytes(target.path()) + (pool == null ? 0 : bytes(pool));
    }

    private static long bytes(AbsolutePath path) {
        return bytes(path.toString());
    }

    /** The length in UTF-8, where a Java char takes up to three bytes. */
    private static long bytes(String text) {
        long bytes = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            bytes += c < 0x80 ? 1 : c < 0x800 || Character.isSurrogate(c) ? 2 : 3;
        }
        return bytes;
    }
}
