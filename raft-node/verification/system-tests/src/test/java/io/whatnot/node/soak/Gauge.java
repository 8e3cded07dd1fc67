package io.whatnot.node.soak;

import java.util.Locale;

/** What is measured in a process that never restarts. */
enum Gauge {
    HEAP("heap after collection", "MiB", 2, 0),
    NATIVE("native memory", "MiB", 8, 0),
    THREADS("threads", "", 2, 0),
    OPEN_FILES("open files", "", 2, 0),
    TEMPORARY_FILES("temporary files", "", 2, 0),
    LATENCY("median latency", "ms", 0.5, 1);

    private final String name;
    private final String unit;
    private final double noise;
    private final double noiseShare;

    Gauge(String name, String unit, double noise, double noiseShare) {
        this.name = name;
        this.unit = unit;
        this.noise = noise;
        this.noiseShare = noiseShare;
    }

    /** Whether the difference is more than noise. */
    boolean hasGrown(double before, double after) {
        return after - before > noise + noiseShare * before;
    }

    String format(double value) {
        return String.format(Locale.ROOT, unit.isEmpty() ? "%.0f" : "%.1f", value);
    }

    @Override
    public String toString() {
        return unit.isEmpty() ? name : name + ", " + unit;
    }
}
