package io.whatnot.compare;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;

/**
 * The main rows of locks as an SVG image: a panel for each, with one logarithmic scale. The image has no background, and its
 * colours have enough contrast on a white and on a black page.
 */
final class Chart {
    private static final String TEXT = "#737c87";
    private static final String OURS = "#2478e8";

    private static final int PANELS_MAX = 4;
    private static final int PANEL_WIDTH = 430;
    private static final int LABEL_WIDTH = 138;
    private static final int SCALE_WIDTH = 200;
    private static final int LINE_HEIGHT = 19;

    private record Dot(String label, double perSecond, boolean ours) {}

    private record Panel(String title, List<Dot> dots) {}

    private final StringBuilder svg = new StringBuilder();
    private final List<Panel> panels = new ArrayList<>();
    private final Results results;

    private Chart(Results results) {
        this.results = results;
    }

    /** Nothing if none of its rows was measured. */
    static String of(Results results) {
        Chart chart = new Chart(results);
        chart.add("One worker", Row.LOCKS_1, Row.CACHED_1);
        chart.add("64 workers, 95 % on their client's own paths", Row.OWN_PATHS, Row.OWN_PATHS_CACHED);
        chart.add("256 workers, each on its own path", Row.LOCKS_256);
        chart.add("64 workers on one path", Row.HAND_OVERS);
        chart.add("64 workers, each on its own path", Row.LOCKS_64);
        return chart.panels.isEmpty() ? "" : chart.draw();
    }

    private void add(String title, Row plain, Row... cached) {
        List<Dot> dots = new ArrayList<>();
        for (Contender contender : EnumSet.complementOf(EnumSet.of(Contender.FLOOR, Contender.RELEASE))) {
            String label =
                    contender.title + (contender == Contender.REDIS || contender == Contender.REDISSON ? "*" : "");
            results.figure(new Cell(plain, contender))
                    .ifPresent(figure -> dots.add(new Dot(label, figure, contender == Contender.WHATNOT)));
        }
        for (Row row : cached) {
            results.figure(Cell.ours(row)).ifPresent(figure -> dots.add(new Dot("Whatnot, cached", figure, true)));
        }
        dots.sort(Comparator.comparingDouble(Dot::perSecond).reversed());
        if (!dots.isEmpty() && panels.size() < PANELS_MAX) {
            panels.add(new Panel(title, dots));
        }
    }

    private String draw() {
        DoubleSummaryStatistics powers = panels.stream()
                .flatMap(panel -> panel.dots.stream())
                .mapToDouble(dot -> Math.log10(dot.perSecond))
                .summaryStatistics();
        int lowest = (int) Math.floor(powers.getMin());
        double decade = SCALE_WIDTH / Math.max(1, powers.getMax() - lowest);
        int top = 0;
        for (int first = 0; first < panels.size(); first += 2) {
            List<Panel> pair = panels.subList(first, Math.min(first + 2, panels.size()));
            int lines = pair.stream().mapToInt(panel -> panel.dots.size()).max().orElseThrow();
            for (int side = 0; side < pair.size(); side++) {
                element("<g transform='translate(%d %d)'>", side * PANEL_WIDTH, top);
                drawPanel(pair.get(side), lines, lowest, decade);
                element("</g>");
            }
            top += (lines + 3) * LINE_HEIGHT + 6;
        }
        element(
                "<text x='4' y='%d' font-size='12'>Locks and releases per second, on a logarithmic scale."
                        + " * One server without replication; the others have three nodes.</text>",
                top + 8);
        return String.format(
                Locale.ROOT,
                "<svg xmlns='http://www.w3.org/2000/svg' width='%1$d' height='%2$d' viewBox='0 0 %1$d %2$d' role='img'"
                        + " font-family='system-ui, sans-serif' font-size='13' fill='%3$s'>\n"
                        + "<title>Locks and releases per second of Whatnot and its peers</title>\n%4$s</svg>\n",
                2 * PANEL_WIDTH,
                top + 16,
                TEXT,
                svg);
    }

    private void drawPanel(Panel panel, int lines, int lowest, double decade) {
        element("<text x='4' y='15' font-weight='600'>%s</text>", panel.title);
        int bottom = (lines + 1) * LINE_HEIGHT + 8;
        for (int power = lowest; (power - lowest) * decade <= SCALE_WIDTH; power++) {
            double x = LABEL_WIDTH + (power - lowest) * decade;
            element("<path d='M%.0f.5 24V%d' stroke='%s' opacity='.2'/>", x, bottom, TEXT);
            element("<text x='%.0f' y='%d' font-size='11' text-anchor='middle'>%s</text>", x, bottom + 13, tick(power));
        }
        int y = LINE_HEIGHT - 2;
        for (Dot dot : panel.dots) {
            y += LINE_HEIGHT;
            double x = LABEL_WIDTH + (Math.log10(dot.perSecond) - lowest) * decade;
            String colour = dot.ours ? OURS : TEXT;
            element("<g fill='%s'%s>", colour, dot.ours ? " font-weight='600'" : "");
            element("<text x='%d' y='%d' text-anchor='end'>%s</text>", LABEL_WIDTH - 7, y + 4, dot.label);
            element("<path d='M%d %dH%.1f' stroke='%s' stroke-width='2' opacity='.45'/>", LABEL_WIDTH, y, x, colour);
            element("<circle cx='%.1f' cy='%d' r='4.5'/>", x, y);
            element("<text x='%.1f' y='%d' font-size='12'>%s</text></g>", x + 8, y + 4, Table.number(dot.perSecond));
        }
    }

    private static String tick(int power) {
        return power >= 6
                ? tick(power - 6) + "M"
                : power >= 3 ? tick(power - 3) + "k" : Table.number(Math.pow(10, power));
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private void element(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
