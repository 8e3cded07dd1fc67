package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.ReplicatedLog.StoredUsers;
import io.whatnot.core.engine.base.UserList;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the lists of users that the voters remember, and finds the newest. Not thread-safe. */
final class UserPoll {
    /** A list, and the node that has it. */
    record Found(String node, UserList list) {
        @Override
        public String toString() {
            return node + " ("
                    + (list.revision() == 0
                            ? "no revision, written at " + Instant.ofEpochMilli(list.writtenMillis())
                            : "revision " + list.revision())
                    + ", " + list.users().size() + (list.users().size() == 1 ? " user)" : " users)");
        }
    }

    private final @Nullable Found own;
    /** The answers of the other voters, by endpoint. */
    private final Map<String, StoredUsers> answers = new TreeMap<>();

    private final Map<String, Found> others = new TreeMap<>();

    UserPoll(@Nullable UserList own) {
        this.own = own == null ? null : new Found("this node", own);
    }

    /** Adds a round of answers. A voter that has answered once need not answer again. */
    void add(List<StoredUsers> round) {
        for (StoredUsers answer : round) {
            StoredUsers earlier = answers.get(answer.node());
            if (earlier == null || earlier.isWorthRetrying()) {
                answers.put(answer.node(), read(answer));
            }
        }
    }

    private StoredUsers read(StoredUsers answer) {
        try {
            if (!answer.list().isEmpty()) {
                UserList list = UserList.decode(answer.list(), answer.writtenMillis());
                others.put(answer.node(), new Found(answer.node(), list));
            }
            return answer;
        } catch (IllegalArgumentException e) {
            return StoredUsers.unknown(answer.node(), "its list can't be read: " + e.getMessage(), false);
        }
    }

    /** Whether another round could bring more answers. */
    boolean isIncomplete() {
        return answers.values().stream().anyMatch(StoredUsers::isWorthRetrying);
    }

    /** All lists, beginning with this node's. */
    List<Found> lists() {
        return Stream.concat(Stream.ofNullable(own), others.values().stream()).toList();
    }

    /** The list with the highest revision. Clocks decide only for a list that has none. */
    Optional<Found> newest() {
        Stream<Found> highest = lists().stream()
                .filter(found -> found.list.revision() != 0)
                .max(Comparator.comparingLong(found -> found.list.revision()))
                .stream();
        return Stream.concat(highest, lists().stream().filter(found -> found.list.revision() == 0))
                .max(Comparator.comparingLong(found -> found.list.writtenMillis()));
    }

    /** The voters whose lists are unknown, each with the reason; empty if there is none. */
    String unknown() {
        return answers.values().stream()
                .filter(answer -> !answer.problem().isEmpty())
                .map(answer -> answer.node() + " (" + answer.problem() + ")")
                .collect(Collectors.joining(", "));
    }
}
