package io.whatnot.client.simulation;

import static io.whatnot.client.simulation.CachingWorld.MILLI;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.simulation.Tally.Seen;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Target;
import java.util.List;
import java.util.Set;

/**
 * Checks that each failure in a quiet time has a cause in the application's calls. So no try or write fails because of an idle
 * lease (C2), and no deadlock is invented (C3).
 */
final class RefusalChecker {
    private static final String IDLE = "C2 no call fails because of an idle lease";
    private static final String INVENTED = "C3 no deadlock is invented";
    private static final String WORKS = "C2 in a quiet time, calls work";
    /** For so long the cluster may not know that a use has ended. */
    private static final long LAG_NANOS = 250 * MILLI;
    /** No fault explains these. */
    private static final Set<ErrorCode> NEVER = Set.of(ErrorCode.INTERNAL, ErrorCode.INVALID_ARGUMENT);

    private final CachingWorld world;

    RefusalChecker(CachingWorld world) {
        this.world = world;
    }

    void requestFailed(Attempt request, WhatnotException why) {
        String words = request + " fails with " + why;
        if (!mustBeExplained(request.askedNanos, why, words)) {
            return;
        }
        List<Attempt> recent = aliveSince(request.askedNanos);
        switch (why.code()) {
            case LOCK_TIMEOUT ->
                require(!request.isTry || isExcluded(request.owner, request.targets, recent), IDLE, words);
            case DEADLOCK -> {
                List<Attempt> uses = aliveSince(world.nanos());
                List<Attempt> requests = uses.stream()
                        .filter(other -> !other.isTry && other.answeredNanos >= world.nanos() - LAG_NANOS)
                        .toList();
                require(ProgressChecker.isInACircle(request, requests, uses), INVENTED, words);
                world.tally.count(Seen.CIRCLES_CONFIRMED);
            }
            case OWNER_BUSY ->
                require(
                        recent.stream()
                                .anyMatch(other -> other != request
                                        && other.owner.equals(request.owner)
                                        && other.answeredNanos >= request.askedNanos - LAG_NANOS),
                        WORKS,
                        words);
            case RESOURCE_EXHAUSTED -> require(mayFillTheSession(request, request.askedNanos), IDLE, words);
            default -> require(false, WORKS, words);
        }
    }

    /** Whether the calls of the request's client since that time may need more than its session allows. */
    boolean mayFillTheSession(Attempt request, long sinceNanos) {
        int targets = aliveSince(sinceNanos).stream()
                .filter(other -> other.process == request.process)
                .flatMap(other -> other.targets.stream())
                .mapToInt(target -> target.mode() == Mode.SHARED ? 2 : 1) // a shared use may need a copy
                .sum();
        long registrations = world.caches.stream()
                .filter(cache -> cache.isWriterOf(request.process))
                .count();
        return targets + registrations > world.ownedMax;
    }

    /** A write has failed that names no use, or one that was open until the answer. */
    void writeFailed(String owner, Target target, long askedNanos, WhatnotException why) {
        String words = "the write of " + owner + " to " + target + " fails with " + why;
        if (!mustBeExplained(askedNanos, why, words)) {
            return;
        }
        // It may have to create the parent.
        List<Target> changed =
                List.of(target, Target.element(target.path().toString().substring(0, 2)));
        if (why.code() == ErrorCode.LOCKED) {
            require(isExcluded(owner, changed, aliveSince(askedNanos)), IDLE, words);
        } else {
            require(false, WORKS, words);
        }
    }

    /** An open use was not held. */
    void lost(Attempt use) {
        world.tally.count(Seen.LOST_USES);
        require(!world.isQuietSince(use.askedNanos), WORKS, use + " is not held");
    }

    private boolean mustBeExplained(long askedNanos, WhatnotException why, String words) {
        require(!NEVER.contains(why.code()), "valid calls are not taken for bugs", words);
        if (why.outcome() == Outcome.UNKNOWN) {
            world.tally.count(Seen.UNKNOWN_OUTCOMES);
        }
        return world.isQuietSince(askedNanos);
    }

    private List<Attempt> aliveSince(long nanos) {
        return world.attempts.stream()
                .filter(other -> other.endedNanos >= nanos - LAG_NANOS)
                .toList();
    }

    private static boolean isExcluded(String owner, List<Target> targets, List<Attempt> others) {
        return others.stream().anyMatch(other -> other.excludes(owner, targets));
    }

    private void require(boolean holds, String guarantee, String words) {
        world.violations.require(holds, guarantee, () -> words);
    }
}
