package io.whatnot.node.members.elastic.takeover;

import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.wire.StreamFailure.Reason;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Membership;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The grounds of a platform without a record: all voters are here, or, if its list is trusted, all instances that it has
 * named for that time. One object watches the list through one time without a leader.
 */
final class TimeGrounds implements Grounds {
    /** After a longer time without a list, the watch begins again. */
    private static final long GAP_MILLIS = 10_000;

    /** The instance with the lowest endpoint goes first, because two takeovers at once stop each other. */
    private static final long HEAD_START_MILLIS = 3_000;

    private static final int SHOWN_MAX = 3;
    private static final String ON_A_LAPTOP =
            ". On a laptop or in a test, use NamespaceManager.local(), or in Spring Boot whatnot.endpoints=local";

    private final Loop loop;
    private final ThisInstance self;
    private final @Nullable Duration trustedAfter;
    private final Map<String, Long> lastListed = new TreeMap<>();
    private final Map<String, Long> refusingSince = new TreeMap<>();
    private Set<String> listed = Set.of();
    private long since;
    private long listedAt;

    TimeGrounds(Loop loop, ThisInstance self, @Nullable Duration trustedAfter) {
        this.loop = loop;
        this.self = self;
        this.trustedAfter = trustedAfter;
        this.listedAt = loop.longAgo();
    }

    void listed(Set<String> endpoints) {
        long now = loop.now();
        if (now - listedAt > GAP_MILLIS) {
            since = now;
            refusingSince.clear();
        }
        listedAt = now;
        listed = endpoints;
        endpoints.forEach(endpoint -> lastListed.put(endpoint, now));
        lastListed.values().removeIf(at -> now - at > (trustedAfter == null ? 0 : trustedAfter.toMillis()));
    }

    @Override
    public Set<String> concerned() {
        return Set.copyOf(lastListed.keySet());
    }

    @Override
    public String objection(ReachedInstances reached) {
        Generation generation = reached.generation().orElse(null);
        if (generation != null && reached.hasAllVoters(generation)) {
            return "";
        }
        String situation = generation == null
                ? "this instance has found no cluster at " + self.service()
                : "no majority of the voters answers" + missing(reached, reached.membership(generation));
        if (trustedAfter == null) {
            // A first founding always needs the operator, so there is nothing to wait for.
            return situation + unreachable(reached) + ". This platform can't prove that no other instance runs"
                    + (generation == null || Grounds.hasLasted(self)
                            ? ". " + Grounds.founding(self) + ", or let the instances decide with trustAfter(...)"
                            : "")
                    + (generation == null && listed.size() <= 1 ? ON_A_LAPTOP : "");
        }
        String own = self.id().endpoint();
        if (!listed.contains(own)) {
            return situation + ", and this instance, " + own + ", is not among " + listed + ". The list must have all"
                    + " instances, also those that are not ready; if the address is wrong, set WHATNOT_ADDRESS";
        }
        Set<String> vacant = generation == null ? vacant(reached, trustedAfter) : Set.of();
        String silent = lastListed.keySet().stream()
                .filter(endpoint -> reached.absent().containsKey(endpoint) && !vacant.contains(endpoint))
                .map(endpoint -> endpoint + " (" + reached.absent().get(endpoint) + ")")
                .collect(Collectors.joining("; "));
        String time = ReadableDuration.of(trustedAfter);
        if (!silent.isEmpty()) {
            return situation + ", and these listed addresses do not agree to go on: " + silent + ". Each must answer,"
                    + " or be missing from the list for " + time + Grounds.remedy(self);
        }
        long waitMillis = trustedAfter.toMillis() + (own.equals(Collections.min(listed)) ? 0 : HEAD_START_MILLIS);
        return listedAt - since >= waitMillis && loop.now() - listedAt <= GAP_MILLIS
                ? ""
                : situation + ". The instances go on by themselves when they have watched the list for " + time;
    }

    /**
     * The listed addresses at which nothing has listened for the trusted time, such as that of a container that keeps
     * crashing. A firewall can refuse connections too, so they must be a minority, and count only for a founding.
     */
    private Set<String> vacant(ReachedInstances reached, Duration time) {
        reached.absent().forEach((endpoint, why) -> {
            if (why.reason() == Reason.NOBODY_LISTENS) {
                refusingSince.putIfAbsent(endpoint, loop.now());
            } else {
                refusingSince.remove(endpoint);
            }
        });
        refusingSince.keySet().retainAll(lastListed.keySet());
        Set<String> vacant = reached.absent().keySet().stream()
                .filter(endpoint -> loop.now() - refusingSince.getOrDefault(endpoint, loop.now()) >= time.toMillis())
                .collect(Collectors.toSet());
        return 2 * vacant.size() < lastListed.size() ? vacant : Set.of();
    }

    /** An instance with another secret runs, and may have a cluster. The operator must know that before founding one. */
    private static String unreachable(ReachedInstances reached) {
        return new TreeMap<>(reached.absent())
                .entrySet().stream()
                        .sorted(Comparator.comparing(
                                absent -> !absent.getValue().showsAProgram()))
                        .map(absent -> ". No answer from " + absent.getKey() + ": " + absent.getValue())
                        .limit(SHOWN_MAX)
                        .collect(Collectors.joining());
    }

    private static String missing(ReachedInstances reached, Membership membership) {
        List<String> endpoints = membership.allVoters().stream()
                .filter(voter -> reached.of(voter).isEmpty())
                .map(MemberId::endpoint)
                .sorted()
                .toList();
        return endpoints.isEmpty() ? "" : " (missing: " + String.join(", ", endpoints) + ")";
    }
}
