package io.whatnot.node.faults.elastic;

import io.whatnot.node.faults.FaultKind;
import io.whatnot.node.faults.FaultOptions;
import io.whatnot.node.faults.FaultRun;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of a run with elastic members.
 *
 * @param time for how long rounds of faults begin
 * @param usesDns whether the instances have only a name in DNS, and no record
 * @param usesDirectory whether the instances have Peers.directory
 * @param database null unless the instances have Peers.jdbc; then its URL, or empty for H2
 * @param usesOneJar whether the instances run from whatnot-all, whose path is the system property {@code whatnot-all}
 * @param instancesMax the limit for scaling up; a replacement needs a few more
 */
public record ElasticPlan(
        Duration time,
        long seed,
        boolean usesDns,
        boolean usesDirectory,
        @Nullable String database,
        boolean usesOneJar,
        int instancesMax,
        List<ElasticFault> faults)
        implements FaultRun.Scenario {
    public static final String USAGE =
            "--elastic [record|dns|jdbc|directory] --seconds S --seed N [--nodes MAX] [--faults scale,kill,...] [--database URL] [--whatnot-all]";
    private static final int INSTANCES_MAX = 20;

    public static ElasticPlan parse(String... arguments) {
        FaultOptions options = new FaultOptions(USAGE, arguments);
        String platform = options.hasValue("--elastic")
                ? options.choice("--elastic", "record", "dns", "jdbc", "directory")
                : "record";
        int instancesMax = (int) options.number("--nodes", 7, 2, INSTANCES_MAX);
        boolean usesDns = "dns".equals(platform);
        boolean usesDirectory = "directory".equals(platform);
        String url = options.text("--database", "");
        if (!url.isEmpty()
                && !("jdbc".equals(platform)
                        && FaultyDatabase.SERVER.matcher(url).find())) {
            throw new IllegalArgumentException("--database is " + url + ". It needs --elastic jdbc, and a URL with"
                    + " //127.0.0.1:PORT that lets in the user shop with the password test");
        }
        String database = "jdbc".equals(platform) ? url : null;
        String names = options.text("--faults", "");
        List<ElasticFault> faults = faults(names, usesDns).stream()
                .filter(fault -> database != null || !fault.needsDatabase())
                .filter(fault -> usesDirectory || !fault.needsDirectory())
                .filter(fault -> (database == null && !usesDirectory) || !fault.needsRecord())
                .toList();
        if (faults.isEmpty()) {
            throw new IllegalArgumentException(
                    "--elastic " + platform + " has none of the faults " + names
                            + "; those of the database need jdbc, those of the directory need directory, and those of the platform need record");
        }
        return new ElasticPlan(
                options.time(),
                options.seed(),
                usesDns,
                usesDirectory,
                database,
                options.flag("--whatnot-all"),
                instancesMax,
                faults);
    }

    @Override
    public String name() {
        return "elastic-seed-" + seed;
    }

    @Override
    public FaultRun.Evidence play(FaultRun run) throws IOException, InterruptedException {
        return ElasticRun.play(this, run);
    }

    boolean hasFence() {
        return database != null || usesDirectory;
    }

    private static List<ElasticFault> faults(String names, boolean usesDns) {
        if (names.isEmpty()) {
            return Arrays.stream(ElasticFault.values())
                    .filter(fault -> fault.group() != ElasticFault.Group.LIE && !(usesDns && fault.needsRecord()))
                    .toList();
        }
        List<ElasticFault> faults = FaultKind.select(List.of(ElasticFault.values()), names);
        if (usesDns && faults.stream().anyMatch(ElasticFault::needsRecord)) {
            throw new IllegalArgumentException(
                    "--faults " + names + " includes faults of the platform; use --elastic record");
        }
        return faults;
    }
}
