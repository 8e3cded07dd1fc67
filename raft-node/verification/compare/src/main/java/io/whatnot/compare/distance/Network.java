package io.whatnot.compare.distance;

import io.whatnot.compare.Hosts;
import io.whatnot.compare.Processes;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The hosts of {@code scripts/lib/distance.py}.
 *
 * @param keepers a process of each host; empty in a JVM that only needs the addresses
 */
record Network(List<String> keepers) implements Hosts {
    static final Duration ROUND_TRIP = Duration.ofMillis(40);
    private static final int HOSTS = 5;

    /** Returns the program that passes the packets on. Its first answer has the keepers. */
    static Dialogue start(Processes processes, Path root) throws IOException {
        ProcessBuilder relay = new ProcessBuilder(
                "python3",
                root.resolve("scripts/lib/distance.py").toString(),
                Long.toString(ROUND_TRIP.toMillis() / 2),
                Integer.toString(HOSTS));
        return new Dialogue(processes.start(relay.redirectError(Redirect.INHERIT)), "the network");
    }

    @Override
    public String address(int node) {
        return "192.0.2." + (node + 1);
    }

    @Override
    public ProcessBuilder on(int node, ProcessBuilder process) {
        process.command().addAll(0, List.of("nsenter", "--net=/proc/" + keepers.get(node) + "/ns/net"));
        return process;
    }
}
