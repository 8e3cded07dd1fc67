package io.whatnot.node.faults;

import io.whatnot.node.faults.elastic.ElasticPlan;
import io.whatnot.node.faults.servers.ServersPlan;
import java.io.IOException;
import java.util.List;

/**
 * {@code scripts/faults}: faults on a real cluster for some seconds. The last line sums up; the exit code is 1 if anything
 * was violated, and then a folder tells all.
 */
final class FaultsMain {
    private FaultsMain() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        FaultRun.Scenario scenario;
        try {
            scenario = List.of(arguments).contains("--elastic")
                    ? ElasticPlan.parse(arguments)
                    : ServersPlan.parse(arguments);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + "\n" + ServersPlan.USAGE + "\n" + ElasticPlan.USAGE);
            System.exit(2);
            return;
        }
        FaultRun run = FaultRun.execute(scenario, String.join(" ", arguments), System.out::println);
        System.exit(run.judgement().violationCount() > 0 ? 1 : 0);
    }
}
