package io.whatnot.node.soak;

import java.util.Locale;
import java.util.OptionalDouble;
import java.util.stream.DoubleStream;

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

    /**
     * The lowest value, because pools and connections come and go above it. For the heap it is the upper quartile: a node
     * that is built anew fills its histories again, so its lowest heap only says how soon a sample came.
     */
    OptionalDouble levelOf(double[] values) {
        return DoubleStream.of(values)
                .sorted()
                .skip(this == HEAP ? values.length * 3L / 4 : 0)
                .findFirst();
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
