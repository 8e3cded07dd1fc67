package io.whatnot.client.internal.embedded;

import io.whatnot.client.NamespaceManager.Builder.LeasesOfEach;
import io.whatnot.client.Prune;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects a builder's options for the cluster as a whole, which {@link DeclaredState} applies. */
public final class ClusterOptions {
    /** The highest rate that a cluster can be set to. */
    private static final int RATE_MAX = 1_000_000;

    private final Map<String, Long> settings = new TreeMap<>();
    private final Map<String, Prune> pruning = new TreeMap<>();
    private @Nullable Boolean deadlockBreak;

    public void rateLimit(LeasesOfEach each, int perSecond, int burst) {
        String kind = switch (Objects.requireNonNull(each, "each must not be null")) {
            case CLIENT_NAME -> "identity";
            case SESSION -> "session";
            case PATH -> "path";
        };
        settings.put(kind + "Rate", checkedRate("perSecond", perSecond));
        settings.put(kind + "Burst", checkedRate("burst", burst));
    }

    private static long checkedRate(String name, int rate) {
        if (rate < 0 || rate > RATE_MAX) {
            throw new IllegalArgumentException(name + " is " + rate + ", but must be from 0 to " + RATE_MAX);
        }
        return rate;
    }

    public void deadlockBreak(boolean on) {
        this.deadlockBreak = on;
    }

    public void pruning(String path, Prune policy) {
        pruning.put(path, policy);
    }

    /** Whether no option is set. */
    public boolean isEmpty() {
        return settings.isEmpty() && deadlockBreak == null && pruning.isEmpty();
    }

    /** A copy of the options. */
    public DeclaredState.Declared declared() {
        return new DeclaredState.Declared(Map.copyOf(settings), deadlockBreak, new TreeMap<>(pruning));
    }
}
