package io.whatnot.node.faults.checkers;

import io.whatnot.core.model.Revision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * W9: nothing that a user writes is applied after the revision at which his right was taken away, until he has it again. A change of rights
 * that nobody knows the outcome of may take effect later, so for a while after one nothing is judged.
 */
final class RightsChecker {
    private static final long UNCERTAIN_NANOS = TimeUnit.SECONDS.toNanos(60);

    private record Change(String user, boolean grants, long nanos) {}

    private record Write(String user, long revision, long nanos) {}

    private final BiConsumer<String, String> violated;
    private final Map<String, Change> begun = new HashMap<>();
    private final Map<String, String> writing = new HashMap<>();
    /** Known changes of each user, by revision. */
    private final Map<String, TreeMap<Long, Change>> changes = new TreeMap<>();

    private final List<Change> uncertain = new ArrayList<>();
    private final List<Write> writes = new ArrayList<>();
    private long denied;
    private long judged;

    RightsChecker(BiConsumer<String, String> violated) {
        this.violated = violated;
    }

    void begin(Line line) {
        if (line.word(0).equals("right")) {
            begun.put(line.what(), new Change(line.word(1), Boolean.parseBoolean(line.word(2)), line.nanos()));
        } else {
            writing.put(line.what(), line.word(1));
        }
    }

    void answer(Line line) {
        Change change = begun.remove(line.what());
        String user = writing.remove(line.what());
        if (change != null) {
            if (line.word(0).equals("ok")) {
                changes.computeIfAbsent(change.user, first -> new TreeMap<>()).put(line.number(1), change);
            } else if (line.word(0).equals("unknown")) {
                uncertain.add(change);
            }
        } else if (user != null) {
            if (line.word(0).equals("ok")) {
                writes.add(new Write(user, line.number(1), line.nanos()));
            } else if (line.word(0).equals("denied")) {
                denied++;
            }
        }
    }

    void conclude() {
        uncertain.addAll(begun.values()); // their clients were killed
        for (Write write : writes) {
            Map.Entry<Long, Change> last =
                    changes.getOrDefault(write.user, new TreeMap<>()).lowerEntry(write.revision);
            if (last == null
                    || Revision.epochOf(last.getKey()) != Revision.epochOf(write.revision)
                    || isUncertain(write)) {
                continue;
            }
            judged++;
            if (!last.getValue().grants) {
                violated.accept(
                        "W9 a right that was taken away is gone",
                        write.user + " wrote at revision " + write.revision + ", though he lost the right at "
                                + last.getKey());
            }
        }
    }

    private boolean isUncertain(Write write) {
        return uncertain.stream()
                .anyMatch(change -> change.grants
                        && change.user.equals(write.user)
                        && change.nanos <= write.nanos
                        && write.nanos - change.nanos < UNCERTAIN_NANOS);
    }

    /** How much there was to judge. */
    String summary() {
        int known = changes.values().stream().mapToInt(TreeMap::size).sum();
        return known + " changes of rights, " + judged + " writes judged by them, " + denied + " denied";
    }
}
