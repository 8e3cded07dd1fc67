package io.whatnot.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The program behind {@code scripts/compare}. Its exit code is 1 if an option is wrong, or if a cell has failed. */
public final class CompareMain {
    private CompareMain() {}

    /** The arguments are the project's folder, the folders for the servers' data, for the results and for logs, and the script's options. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Options options;
        try {
            options = Options.parse(List.of(args).subList(4, args.length));
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(1);
            return;
        }
        Servers.Site site = new Servers.Site(
                Path.of(args[0]), Path.of(args[1]), Path.of(args[3]), options.disk(), new Processes(), Hosts.LOOPBACK);
        Results results = new Results();
        new Comparison(options, site, results, new Report(options, results, Path.of(args[2]))).run();
        if (results.hasFailures()) {
            System.err.println("Some cells have failed. Above are the reasons, and the logs are in " + site.logs());
            System.exit(1);
        }
    }
}
