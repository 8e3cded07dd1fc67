package io.whatnot.client.internal.coherence;

import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The latest writes of a stripe. They are the value of an element, in a format that can never change: {@code ID VERSION SINCE}, and
 * then {@code VERSION:BITS} for each written key, the oldest first. The id and the bits are hexadecimal.
 *
 * @param id random, so that the notes of another cluster don't pass for these
 * @param version the version of the element. If they differ, the value was not written by a cache, but by a restore for example
 * @param since the list has all writes after this version
 */
record Notes(long id, long version, long since, List<Write> writes) {
    static final int WRITES_MAX = 32;

    /** @param bits those of the key's {@link KeyHash} */
    record Write(long version, int bits) {}

    /** Notes that say nothing about the time before their version. */
    static Notes beginning(long id, long version) {
        return new Notes(id, version, version, List.of());
    }

    /** Returns null if the element has any other value. */
    static @Nullable Notes in(ElementView element) {
        String[] words = element.value().text().split(" ", -1);
        if (words.length < 3) {
            return null;
        }
        try {
            List<Write> writes = new ArrayList<>();
            for (int i = 3; i < words.length; i++) {
                String[] parts = words[i].split(":", -1);
                if (parts.length != 2) {
                    return null;
                }
                writes.add(new Write(Long.parseLong(parts[0]), Integer.parseUnsignedInt(parts[1], 16)));
            }
            Notes notes = new Notes(
                    Long.parseUnsignedLong(words[0], 16), Long.parseLong(words[1]), Long.parseLong(words[2]), writes);
            return notes.version == element.version() ? notes : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** The next version, with these keys, and without the oldest writes beyond the limit. */
    Notes with(Collection<Integer> keys) {
        List<Write> all = new ArrayList<>(writes);
        keys.forEach(bits -> all.add(new Write(version + 1, bits)));
        int forgotten = Math.max(0, all.size() - WRITES_MAX);
        long completeSince = forgotten == 0 ? since : all.get(forgotten - 1).version;
        return new Notes(id, version + 1, completeSince, List.copyOf(all.subList(forgotten, all.size())));
    }

    Value value() {
        StringBuilder text = new StringBuilder(Long.toHexString(id) + " " + version + " " + since);
        for (Write write : writes) {
            text.append(' ').append(write.version).append(':').append(Integer.toHexString(write.bits));
        }
        return Value.of(text.toString());
    }
}
