package io.whatnot.node.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** {@code scripts/checks/soak}. The exit code is 1 if something grows or stops working, and 2 for wrong arguments. */
public final class SoakMain {
    private static final String USAGE =
            "scripts/checks/soak [elastic|servers] [--seconds N], in this order and with a whole number";
    private static final long SAMPLE_SECONDS = 20;
    private static final long SECONDS_MIN = 120;

    /** In a shorter run, the histories are still filling after the first third. */
    private static final long JUDGED_SECONDS_MIN = 3_600;

    private final Life life;
    private final List<Probe> probes;
    private final long begunAt;
    private long sampledAt;

    private SoakMain(Life life) throws IOException, InterruptedException {
        this.life = life;
        this.probes = life.begin();
        this.begunAt = System.nanoTime();
    }

    public static void main(String[] arguments) throws IOException, InterruptedException, SQLException {
        String line = String.join(" ", arguments);
        if (!line.matches("(elastic|servers)?((^| )--seconds [0-9]{1,8})?")) {
            refuse("the arguments are \"" + line + "\"");
        }
        boolean hasServers = line.startsWith("servers");
        long seconds = line.contains("--seconds")
                ? Long.parseLong(line.substring(line.lastIndexOf(' ') + 1))
                : hasServers ? JUDGED_SECONDS_MIN : 2 * JUDGED_SECONDS_MIN;
        if (seconds < SECONDS_MIN) {
            refuse("--seconds is " + seconds + ", but a run takes at least " + SECONDS_MIN);
        }
        Path folder = Files.createTempDirectory(
                Files.createDirectories(Path.of("target", "soak").toAbsolutePath()),
                hasServers ? "servers-" : "elastic-");
        System.out.println("The logs, the samples and the chart soak.svg are in " + folder);
        List<Series> series;
        try (Life life = hasServers ? new ServersLife(folder) : new ElasticLife(folder)) {
            series = new SoakMain(life).run(seconds, folder.resolve("soak.svg"));
        }
        System.exit(judge(series, seconds) ? 0 : 1);
    }

    private static void refuse(String why) {
        System.err.println(why + ". Write: " + USAGE);
        System.exit(2);
    }

    private long now() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begunAt);
    }

    private List<Series> run(long seconds, Path chart) throws IOException, InterruptedException {
        List<Series> series = probes.stream().map(Probe::series).toList();
        long minute = 0;
        for (; now() < seconds; minute++) {
            life.update();
            sampleIfDue();
            if (minute % 5 == 1) {
                life.crash();
            } else if (minute % 5 == 3) {
                life.pause();
                sampledAt = now() + SAMPLE_SECONDS; // no sample until the closed connections are back
            }
            do {
                TimeUnit.SECONDS.sleep(1);
                sampleIfDue();
            } while (now() < Math.min(seconds, 60 * (minute + 1)));
            Files.writeString(chart, Chart.svg(series, Math.max(seconds, now())));
        }
        System.out.println("There were " + minute + " updates in " + now() / 60 + " minutes.");
        return series;
    }

    /** Not during an update, so that each sample finds the same number of processes. */
    private void sampleIfDue() throws IOException, InterruptedException {
        if (now() / SAMPLE_SECONDS > sampledAt / SAMPLE_SECONDS) {
            sampledAt = now();
            for (Probe probe : probes) {
                probe.sample(sampledAt);
            }
        }
    }

    private static boolean judge(List<Series> all, long seconds) {
        boolean isJudged = seconds >= JUDGED_SECONDS_MIN;
        boolean grows = false;
        System.out.println(
                "The first deciles of the second and the last third (of a rejoining heap, the upper quartile):");
        for (Series series : all) {
            for (Series.Levels levels : series.levels()) {
                boolean hasGrown = isJudged && levels.hasGrown();
                grows |= hasGrown;
                System.out.println("  " + series.name() + ": " + levels + (hasGrown ? "  GROWS" : ""));
            }
        }
        if (!isJudged) {
            System.out.println(
                    "All work went on. Growth is judged only in a run of " + JUDGED_SECONDS_MIN + " s or more.");
        } else {
            System.out.println(
                    grows ? "Something grows. Compare the files with the classes and the threads." : "Nothing grows.");
        }
        return !grows;
    }
}
