package io.whatnot.client.simulation;

import io.whatnot.client.simulation.Tally.Seen;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.testing.simulation.Commit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks C1: a use excludes the conflicting uses and the writes of all other owners, and tokens don't fall. */
final class ExclusionChecker {
    private static final String EXCLUDES = "C1 conflicting uses never overlap";
    private static final String WRITES = "C1 no write takes effect during another owner's use";
    private static final String LATE = "C1 no write takes effect that names a closed use";
    private static final String TOKENS = "C1 tokens don't fall";

    /** @param isLate whether it names a use that had ended before the call */
    record Write(String owner, Target target, boolean isLate) {}

    private final CachingWorld world;
    private final List<Attempt> open = new ArrayList<>();
    /** The uses that the application has relied on. */
    private final List<Attempt> trusted = new ArrayList<>();

    private final Map<String, Write> writes = new HashMap<>();

    ExclusionChecker(CachingWorld world) {
        this.world = world;
    }

    List<Attempt> open() {
        return open;
    }

    /** @param isFresh whether the use has begun at this very moment, so that the application need not check it */
    void begins(Attempt use, boolean isFresh) {
        open.add(use);
        if (!use.lease().isHeld()) {
            world.violations.require(
                    !isFresh, "C1 a use begins only within the proven time", () -> use + " is not held");
            return;
        }
        for (Attempt earlier : trusted) {
            if (earlier.excludes(use.owner, use.targets)) {
                world.violations.require(!earlier.isTrusted(), EXCLUDES, () -> use + " begins during " + earlier);
                world.violations.require(
                        token(earlier) <= token(use),
                        TOKENS,
                        () -> use + " has " + token(use) + ", but " + earlier + " had " + token(earlier));
            }
        }
        trusted.add(use);
    }

    private static long token(Attempt use) {
        return use.lease().token().value();
    }

    void ends(Attempt use) {
        use.isClosed = true;
        open.remove(use);
    }

    /** Returns a value by which the write is known when it takes effect. */
    Value valueOf(Write write) {
        String name = "write/" + writes.size();
        writes.put(name, write);
        return Value.of(new byte[0], name);
    }

    void committed(Commit commit) {
        for (WatchEvent event : commit.applied().events()) {
            Write write =
                    event.value() == null ? null : writes.get(event.value().contentType());
            if (write != null) {
                world.tally.count(Seen.WRITES);
                world.violations.require(!write.isLate, LATE, write::toString);
                for (Attempt use : open) {
                    // A recovery lets the holder of a reclaimed lease write, although other readers may still be
                    // absent.
                    Target changed = commit.before().isRecovering() ? write.target.shared() : write.target;
                    world.violations.require(
                            !use.excludes(write.owner, List.of(changed)) || !use.isTrusted(),
                            WRITES,
                            () -> write + " during " + use);
                }
            }
        }
    }
}
