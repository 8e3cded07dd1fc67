package io.whatnot.node.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A run with elastic members.
 *
 * @param time for how long rounds of faults begin
 * @param usesDns whether the instances have only a name in DNS, and no record
 * @param database null unless the instances have Peers.jdbc; then its URL, or empty for H2
 * @param instancesMax the limit for scaling up; a replacement needs a few more
 * @param folder everything that the run leaves behind
 */
record ElasticPlan(
        Duration time,
        long seed,
        boolean usesDns,
        @Nullable String database,
        int instancesMax,
        List<ElasticFault> faults,
        Path folder) {
    static final String USAGE =
            "--elastic [record|dns|jdbc] --seconds S --seed N [--nodes MAX] [--faults scale,kill,...] [--database URL]";
    private static final int INSTANCES_MAX = 20;

    static ElasticPlan parse(String... arguments) throws IOException {
        Map<String, String> options = new HashMap<>(Map.of(
                "--elastic",
                "record",
                "--seconds",
                "60",
                "--seed",
                "1",
                "--nodes",
                "7",
                "--faults",
                "",
                "--database",
                ""));
        for (int i = 0; i < arguments.length; i++) {
            String option = arguments[i];
            if (!options.containsKey(option)) {
                throw new IllegalArgumentException("there is no " + option + " for elastic members");
            }
            if (i + 1 < arguments.length && !arguments[i + 1].startsWith("--")) {
                options.put(option, arguments[++i]);
            } else if (!option.equals("--elastic")) {
                throw new IllegalArgumentException("there is nothing behind " + option);
            }
        }
        String platform = options.get("--elastic");
        if (!List.of("record", "dns", "jdbc").contains(platform)) {
            throw new IllegalArgumentException("--elastic is " + platform + "; write jdbc, record or dns");
        }
        int instancesMax = Integer.parseInt(options.get("--nodes"));
        if (instancesMax < 2 || instancesMax > INSTANCES_MAX) {
            throw new IllegalArgumentException(
                    "--nodes is " + instancesMax + "; write a number from 2 to " + INSTANCES_MAX);
        }
        boolean usesDns = "dns".equals(platform);
        String url = options.getOrDefault("--database", "");
        if (!url.isEmpty()
                && !("jdbc".equals(platform)
                        && FaultyDatabase.SERVER.matcher(url).find())) {
            throw new IllegalArgumentException("--database is " + url + ". It needs --elastic jdbc, and a URL with"
                    + " //127.0.0.1:PORT that lets in the user shop with the password test");
        }
        String database = "jdbc".equals(platform) ? url : null;
        String names = options.getOrDefault("--faults", "");
        List<ElasticFault> faults = faults(names, usesDns).stream()
                .filter(fault -> database == null ? !fault.needsDatabase() : !fault.needsRecord())
                .toList();
        if (faults.isEmpty()) {
            throw new IllegalArgumentException("--elastic " + platform + " has none of the faults " + names);
        }
        long seed = Long.parseLong(options.get("--seed"));
        Duration time = Duration.ofSeconds(Long.parseLong(options.get("--seconds")));
        Path target = Files.createDirectories(Path.of("target", "faults").toAbsolutePath());
        Path folder = Files.createTempDirectory(target, platform + "-seed-" + seed + "-");
        return new ElasticPlan(time, seed, usesDns, database, instancesMax, faults, folder);
    }

    boolean hasFence() {
        return database != null;
    }

    private static List<ElasticFault> faults(String names, boolean usesDns) {
        if (names.isEmpty()) {
            return Arrays.stream(ElasticFault.values())
                    .filter(fault -> fault.group() != ElasticFault.Group.LIE && !(usesDns && fault.needsRecord()))
                    .toList();
        }
        List<ElasticFault> faults = Arrays.stream(names.split(",", -1))
                .flatMap(name -> ElasticFault.named(name).stream())
                .distinct()
                .toList();
        if (usesDns && faults.stream().anyMatch(ElasticFault::needsRecord)) {
            throw new IllegalArgumentException(
                    "--faults " + names + " includes faults of the platform; use --elastic record");
        }
        return faults;
    }
}
