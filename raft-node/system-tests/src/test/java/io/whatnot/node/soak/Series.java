package io.whatnot.node.soak;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The samples of one process. */
record Series(String name, List<Sample> samples) {
    /** @param values without the gauges that the process does not have */
    record Sample(long second, Map<Gauge, Double> values) {}

    /**
     * The lowest values of the second and the last third of a run. In the first third, code is compiled and histories fill.
     * The lowest value counts because logs, pools and connections come and go, while a leak raises the floor.
     */
    record Floors(Gauge gauge, double middle, double end) {
        boolean hasGrown() {
            return gauge.hasGrown(middle, end);
        }

        @Override
        public String toString() {
            return gauge + ": from " + gauge.format(middle) + " to " + gauge.format(end);
        }
    }

    List<Floors> floors() {
        int third = samples.size() / 3;
        List<Floors> floors = new ArrayList<>();
        for (Gauge gauge : Gauge.values()) {
            OptionalDouble middle = values(gauge, third, 2 * third).min();
            OptionalDouble end = values(gauge, 2 * third, samples.size()).min();
            if (middle.isPresent() && end.isPresent()) {
                floors.add(new Floors(gauge, middle.getAsDouble(), end.getAsDouble()));
            }
        }
        return floors;
    }

    DoubleStream values(Gauge gauge, int from, int to) {
        return samples.subList(from, to).stream()
                .flatMap(sample -> Stream.ofNullable(sample.values().get(gauge)))
                .mapToDouble(Double::doubleValue);
    }
}
