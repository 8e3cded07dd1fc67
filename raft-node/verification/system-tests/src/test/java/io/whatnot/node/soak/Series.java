package io.whatnot.node.soak;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The samples of one process. */
record Series(String name, boolean rejoins, List<Sample> samples) {
    /** @param values without the gauges that the process does not have */
    record Sample(long second, Map<Gauge, Double> values) {}

    /** The levels of the second and the last third of a run. In the first third, code is compiled and histories fill. */
    record Levels(Gauge gauge, double middle, double end) {
        boolean hasGrown() {
            return gauge.hasGrown(middle, end);
        }

        @Override
        public String toString() {
            return gauge + ": from " + gauge.format(middle) + " to " + gauge.format(end);
        }
    }

    List<Levels> levels() {
        int third = samples.size() / 3;
        List<Levels> levels = new ArrayList<>();
        for (Gauge gauge : Gauge.values()) {
            OptionalDouble middle = level(gauge, third, 2 * third);
            OptionalDouble end = level(gauge, 2 * third, samples.size());
            if (middle.isPresent() && end.isPresent()) {
                levels.add(new Levels(gauge, middle.getAsDouble(), end.getAsDouble()));
            }
        }
        return levels;
    }

    /**
     * The first decile, because logs, pools and connections come and go above it. The few values below it may be from just after a pause,
     * which closes connections. An instance that rejoins fills its histories again, so its low heaps only say how soon a sample came.
     * There the upper quartile counts.
     */
    private OptionalDouble level(Gauge gauge, int from, int to) {
        return values(gauge, from, to)
                .sorted()
                .skip(rejoins && gauge == Gauge.HEAP ? (to - from) * 3L / 4 : (to - from) / 10)
                .findFirst();
    }

    DoubleStream values(Gauge gauge, int from, int to) {
        return samples.subList(from, to).stream()
                .flatMap(sample -> Stream.ofNullable(sample.values().get(gauge)))
                .mapToDouble(Double::doubleValue);
    }
}
