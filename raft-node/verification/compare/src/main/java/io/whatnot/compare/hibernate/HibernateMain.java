package io.whatnot.compare.hibernate;

import io.whatnot.compare.Processes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Measures the providers in rounds, in which each has one turn in each scenario, and prints the tables. */
public final class HibernateMain {
    private record Plan(int warmUpRounds, Duration warmUpTurn, int rounds, Duration turn, int exportRows) {}

    /** On two cores, Java needs more than a minute to compile the path of a write. */
    private static final Plan FULL = new Plan(12, Duration.ofMillis(3_500), 5, Duration.ofSeconds(1), 1_000_000);

    private static final Plan QUICK = new Plan(1, Duration.ofMillis(100), 1, Duration.ofMillis(100), 40_000);

    private final List<ServiceProcess> services = new ArrayList<>();
    private final Figures figures = new Figures();
    private final long startNanos = System.nanoTime();
    private long countedNanos;
    private long waitingCpuNanos;

    private HibernateMain() {}

    /** The arguments are the URL of an empty database, and the script's options. */
    public static void main(String[] args) throws IOException, InterruptedException {
        new HibernateMain().run(args[0], List.of(args).contains("--quick") ? QUICK : FULL);
    }

    private void run(String url, Plan plan) throws IOException, InterruptedException {
        Processes processes = new Processes();
        for (Provider provider : Provider.values()) {
            report("Starting the service with " + provider.title);
            services.add(ServiceProcess.start(processes, provider, url, plan.equals(FULL)));
        }
        for (int round = 1; round <= plan.warmUpRounds; round++) {
            report("Warming up, round " + round + " of " + plan.warmUpRounds);
            round(true, plan.warmUpTurn);
        }
        for (int round = 1; round <= plan.rounds; round++) {
            report("Measuring, round " + round + " of " + plan.rounds);
            round(false, plan.turn);
        }
        for (ServiceProcess service : services) {
            service.stop();
        }
        System.out.println(figures.tableOfTurns());
        System.out.printf(
                Locale.ROOT,
                "The JVMs that waited for their turn used %.2f cores.%n%n",
                (double) waitingCpuNanos / countedNanos);
        report("Measuring the exports");
        for (Provider provider : Provider.values()) {
            figures.add(provider, ServiceProcess.export(processes, provider, url, plan.exportRows));
        }
        System.out.print(figures.tableOfExports(plan.exportRows));
    }

    private void report(String step) {
        System.err.println(step + " (at "
                + Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() + " s) ...");
    }

    /** The order changes with each round, so that no provider always follows the same one. */
    private void round(boolean isWarmUp, Duration length) throws IOException {
        for (Scenario scenario : Scenario.values()) {
            if (scenario.isWarmUp() == isWarmUp) {
                for (ServiceProcess service : services) {
                    turn(service, scenario, length);
                }
            }
        }
        Collections.reverse(services);
    }

    private void turn(ServiceProcess service, Scenario scenario, Duration length) throws IOException {
        long began = System.nanoTime();
        long cpuBefore = cpuNanosOfOthers(service);
        figures.add(scenario, service.provider, service.turn(scenario, length));
        if (!scenario.isWarmUp()) {
            countedNanos += System.nanoTime() - began;
            waitingCpuNanos += cpuNanosOfOthers(service) - cpuBefore;
        }
    }

    private long cpuNanosOfOthers(ServiceProcess service) {
        return services.stream()
                .filter(other -> other != service)
                .mapToLong(other -> other.cpu().toNanos())
                .sum();
    }
}
