package io.whatnot.node.faults.servers;

import io.whatnot.node.faults.FaultOptions;
import io.whatnot.node.faults.FaultRun;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The options of a run with servers.
 *
 * @param time for how long faults begin
 * @param seed determines the faults, but not the timing
 * @param secure whether with TLS and access control
 * @param etcd whether clients of etcd's API work beside the others
 */
public record ServersPlan(
        Duration time,
        long seed,
        int nodes,
        FaultyCluster.LogKept log,
        List<Fault> faults,
        boolean secure,
        boolean etcd)
        implements FaultRun.Scenario {
    public static final String USAGE =
            "--seconds S --seed N --nodes 3|5 [--log memory|rocksdb] [--secure] [--etcd] [--faults kill,pause,...]";

    public static ServersPlan parse(String... arguments) {
        FaultOptions options = new FaultOptions(USAGE, arguments);
        boolean secure = options.flag("--secure");
        String names = options.text("--faults", "");
        List<Fault> faults = new ArrayList<>(names.isEmpty() ? List.of(Fault.values()) : Fault.parse(names));
        if (!secure && faults.removeIf(Fault::needsSecurity) && !names.isEmpty()) {
            throw new IllegalArgumentException(
                    "--faults " + names + " includes faults of credentials, which need TLS; add --secure");
        }
        String log = options.choice("--log", "memory", "rocksdb");
        return new ServersPlan(
                options.time(),
                options.seed(),
                Integer.parseInt(options.choice("--nodes", "3", "5")),
                FaultyCluster.LogKept.valueOf(log.toUpperCase(Locale.ROOT)),
                List.copyOf(faults),
                secure,
                options.flag("--etcd"));
    }

    @Override
    public String name() {
        return "seed-" + seed;
    }

    @Override
    public FaultRun.Evidence play(FaultRun run) throws IOException, InterruptedException {
        return ServersRun.play(this, run);
    }
}
