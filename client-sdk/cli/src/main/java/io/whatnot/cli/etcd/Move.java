package io.whatnot.cli.etcd;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.Revision;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongConsumer;

/** The steps of a move from etcd, in their order. */
public final class Move {
    private final JsonStore source;
    private final JsonStore target;
    private final KeyRange range;

    /** @param prefix empty for all keys */
    public Move(Side source, Side target, String prefix, Duration timeout) throws IOException {
        this.source = new JsonStore(new Calls(source, timeout));
        this.target = new JsonStore(new Calls(target, timeout));
        this.range = KeyRange.withPrefix(Key.of(prefix));
    }

    /** Refuses a target that the copy must not write to. That includes an etcd, as when the two URLs are swapped. */
    public void checkTarget(boolean mayReplace) throws IOException {
        if (!target.isWhatnot()) {
            throw new IOException(target.name() + " is not a node of Whatnot. --from is the etcd to read, and --to is"
                    + " the port of listen.etcd");
        }
        if (source.isWhatnot() && source.peers().equals(target.peers())) {
            throw new IOException(source.name() + " and " + target.name() + " are the same cluster. Check the URLs");
        }
        Entry first = mayReplace ? null : new Cursor(target, range, Source.NOW).next();
        if (first != null) {
            throw new IOException(target.name() + " already has keys, such as " + first.key() + ". Choose other keys"
                    + " with --prefix, or add --replace, which also deletes the keys that the source lacks");
        }
    }

    /**
     * The last revision of the source's epoch, unless the target is in a later epoch. A higher revision in the same epoch is
     * not enough: the target would take a revision of the source for one of its own history.
     */
    public OptionalLong revisionToExceed() throws IOException {
        long last = Revision.startOf(Revision.epochOf(source.revision(range)) + 1) - 1;
        return target.revision(range) <= last ? OptionalLong.of(last) : OptionalLong.empty();
    }

    /** Whether the target's nodes listen for each other at exactly these endpoints. */
    public boolean isTarget(Set<String> raftEndpoints) throws IOException {
        return target.peers().equals(raftEndpoints);
    }

    /** Reports the number of keys that it has compared so far. */
    public Copy.Copied copy(LongConsumer progress) throws IOException {
        try {
            return new Copy(source, target, range, progress).run();
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage() + "\nThe copy is incomplete. To continue it, run the command again with --replace",
                    e);
        }
    }
}
