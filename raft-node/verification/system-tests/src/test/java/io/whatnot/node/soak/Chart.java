package io.whatnot.node.soak;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Draws a panel for each gauge, with a line for each process. */
final class Chart {
    private static final List<String> COLOURS = List.of("#0969da", "#cf6a00", "#1a7f37");
    private static final int COLUMNS = 3;
    private static final int WIDTH = 250;
    private static final int HEIGHT = 110;
    private static final int LEFT = 45;
    private static final int TOP = 50;

    private Chart() {}

    static String svg(List<Series> all, long seconds) {
        StringBuilder svg = new StringBuilder(format(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif' font-size='12'>%n"
                        + "<rect width='100%%' height='100%%' fill='white'/>%n",
                COLUMNS * (LEFT + WIDTH) + 15, 2 * (TOP + HEIGHT) + 55));
        for (Gauge gauge : Gauge.values()) {
            panel(svg, gauge, all, seconds);
        }
        for (int i = 0; i < all.size(); i++) {
            svg.append(format(
                    "<text x='%d' y='%d' fill='%s' font-weight='bold'>%s</text>%n",
                    LEFT + 100 * i,
                    2 * (TOP + HEIGHT) + 42,
                    COLOURS.get(i),
                    all.get(i).name()));
        }
        return svg.append("</svg>\n").toString();
    }

    private static void panel(StringBuilder svg, Gauge gauge, List<Series> all, long seconds) {
        double highest = all.stream()
                .flatMapToDouble(
                        series -> series.values(gauge, 0, series.samples().size()))
                .reduce(1, Math::max);
        int place = Arrays.asList(Gauge.values()).indexOf(gauge);
        svg.append(format(
                "<g transform='translate(%d %d)'><text y='-10' font-weight='bold'>%s</text>"
                        + "<path d='M0 0V%d H%d' fill='none' stroke='#888'/><g text-anchor='end'>"
                        + "<text x='-4' y='8'>%s</text><text x='-4' y='%4$d'>0</text>"
                        + "<text x='%5$d' y='%7$d'>%8$d min</text></g>%n",
                LEFT + place % COLUMNS * (LEFT + WIDTH),
                TOP - 15 + place / COLUMNS * (TOP + HEIGHT + 10),
                gauge,
                HEIGHT,
                WIDTH,
                gauge.format(highest),
                HEIGHT + 15,
                seconds / 60));
        for (int i = 0; i < all.size(); i++) {
            String points = all.get(i).samples().stream()
                    .flatMap(sample -> Stream.ofNullable(sample.values().get(gauge))
                            .map(value -> format(
                                    "%.1f,%.0f",
                                    (double) sample.second() * WIDTH / seconds, HEIGHT * (1 - value / highest))))
                    .collect(Collectors.joining(" "));
            svg.append(format("<polyline fill='none' stroke='%s' points='%s'/>%n", COLOURS.get(i), points));
        }
        svg.append("</g>\n");
    }

    @FormatMethod
    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
