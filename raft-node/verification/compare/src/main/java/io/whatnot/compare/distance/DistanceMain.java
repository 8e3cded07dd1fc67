package io.whatnot.compare.distance;

import static io.whatnot.compare.clients.Clients.NODES;

import io.whatnot.compare.Processes;
import io.whatnot.compare.Servers;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The program behind {@code scripts/compare --distance}. It measures one setup after the other, and prints two tables. */
public final class DistanceMain {
    private final Servers.Site site;
    private final Dialogue relay;
    private final boolean isQuick;

    private DistanceMain(Servers.Site site, Dialogue relay, boolean isQuick) {
        this.site = site;
        this.relay = relay;
        this.isQuick = isQuick;
    }

    /** The arguments are the checkout, a folder for data, one for logs, and the script's options. */
    public static void main(String[] args) throws Exception {
        List<String> names = new ArrayList<>(List.of(args).subList(3, args.length));
        boolean isQuick = names.removeIf("--quick"::equals);
        List<String> known = Stream.of(Setup.values()).map(Setup::id).toList();
        if (!known.containsAll(names)) {
            names.removeAll(known);
            System.err.println("\"" + names.get(0) + "\" is no setup of scripts/compare --distance. Name some of: "
                    + String.join(" ", known));
            System.exit(2);
        }
        Processes processes = new Processes();
        Dialogue relay = Network.start(processes, Path.of(args[0]));
        Network network = new Network(List.of(relay.answer().split(" ", -1)));
        DistanceMain comparison = new DistanceMain(
                new Servers.Site(Path.of(args[0]), Path.of(args[1]), Path.of(args[2]), false, processes, network),
                relay,
                isQuick);
        Map<Setup, Map<Operation, String>> columns = new EnumMap<>(Setup.class);
        for (Setup setup : Setup.values()) {
            if (names.isEmpty() || names.contains(setup.id())) {
                System.err.println("Measuring " + setup.id() + " ...");
                columns.put(setup, comparison.measure(setup));
                System.err.println(columns.get(setup));
            }
        }
        print("inside the instances", columns, false);
        print("with servers", columns, true);
    }

    private Map<Operation, String> measure(Setup setup) throws IOException, InterruptedException {
        Servers servers = setup.servers == null ? null : new Servers(site, setup.servers);
        List<Dialogue> hosts = start(setup, servers == null ? List.of() : servers.start());
        List<Dialogue> followers = new ArrayList<>();
        for (Dialogue host : hosts) {
            if (!Boolean.parseBoolean(host.ask(HostMain.LEADS))) {
                followers.add(host);
            }
        }
        Dialogue caller = hosts.stream()
                .filter(host -> followers.contains(host) != (setup == Setup.LEADER))
                .findFirst()
                .orElseThrow();
        String offered = caller.ask(HostMain.CALLER);
        List<Dialogue> others =
                hosts.stream().filter(host -> !host.equals(caller)).toList();
        for (Dialogue other : others) {
            other.ask(HostMain.OTHER);
        }
        Dialogue partner = followers.getLast();
        double idlePacketsPerNano = idlePacketsPerNano();
        Map<Operation, String> column = new EnumMap<>(Operation.class);
        for (String name : offered.split(" ", -1)) {
            Operation operation = Operation.valueOf(name);
            column.put(operation, measure(operation, caller, partner, idlePacketsPerNano));
        }
        hosts.forEach(Dialogue::stop);
        if (servers != null) {
            servers.stop();
        }
        return column;
    }

    private List<Dialogue> start(Setup setup, List<String> servers) throws IOException {
        Path folder = Files.createTempDirectory(site.data(), setup.id());
        List<Dialogue> hosts = new ArrayList<>();
        for (int i = 0; i < setup.processes; i++) {
            int number = servers.isEmpty() ? i : NODES + i;
            List<String> arguments =
                    new ArrayList<>(List.of(setup.name(), Integer.toString(number), folder.toString()));
            arguments.addAll(servers);
            ProcessBuilder java = Processes.java("512m", HostMain.class.getName(), arguments);
            java.environment().put("WHATNOT_INSECURE", "true");
            Path log = site.logs().resolve(setup.id() + "-host-" + (number + 1) + ".log");
            java.redirectError(Redirect.appendTo(log.toFile()));
            Process process = site.processes()
                    .start(site.hosts().on(number, setup == Setup.RELEASE ? Processes.withRelease(java) : java));
            hosts.add(new Dialogue(process, "The process with the log " + log));
        }
        for (Dialogue host : hosts) {
            host.answer();
        }
        return hosts;
    }

    private long packets() throws IOException {
        return Long.parseLong(relay.ask(""));
    }

    private double idlePacketsPerNano() throws IOException, InterruptedException {
        Thread.sleep(isQuick ? 1_000 : 5_000);
        long before = packets();
        long begun = System.nanoTime();
        Thread.sleep(isQuick ? 1_000 : 10_000);
        return (packets() - before) / (double) (System.nanoTime() - begun);
    }

    /** It counts no packets where those of the idle cluster or of the preparation would be most. */
    private String measure(Operation operation, Dialogue caller, Dialogue partner, double idlePacketsPerNano)
            throws IOException, InterruptedException {
        for (int i = 0; i < (isQuick || operation.followsPause() ? 0 : 3); i++) {
            time(operation, caller, partner);
        }
        long[] nanos = new long[isQuick || operation.followsPause() ? 3 : 15];
        Thread.sleep(Operation.PUT.pause().toMillis());
        long before = packets();
        long begun = System.nanoTime();
        for (int i = 0; i < nanos.length; i++) {
            nanos[i] = time(operation, caller, partner);
        }
        Thread.sleep(Operation.PUT.pause().toMillis());
        double each = (packets() - before - idlePacketsPerNano * (System.nanoTime() - begun)) / nanos.length;
        Arrays.sort(nanos);
        String trips = "%.1f".formatted(nanos[nanos.length / 2] / (double) Network.ROUND_TRIP.toNanos());
        return operation.followsPause() || operation == Operation.HAND_OVER ? trips : trips + " (%.0f)".formatted(each);
    }

    private static long time(Operation operation, Dialogue caller, Dialogue partner)
            throws IOException, InterruptedException {
        Thread.sleep(operation.pause().toMillis());
        caller.ask(operation);
        if (operation.endsElsewhere()) {
            partner.ask(operation);
        }
        long begun = Long.parseLong(caller.ask(HostMain.STAMP));
        return Long.parseLong((operation.endsElsewhere() ? partner : caller).ask(HostMain.STAMP)) - begun;
    }

    private static void print(String title, Map<Setup, Map<Operation, String>> all, boolean withServers) {
        Map<Setup, Map<Operation, String>> columns = new EnumMap<>(all);
        columns.keySet().removeIf(setup -> (setup.servers != null) != withServers);
        if (columns.isEmpty()) {
            return;
        }
        printRow("round trips (packets) " + title, columns.keySet().stream().map(setup -> setup.title));
        System.out.println("|---|" + "--:|".repeat(columns.size()));
        for (Operation operation : Operation.values()) {
            printRow(operation.title, columns.values().stream().map(column -> column.getOrDefault(operation, "")));
        }
        System.out.println();
    }

    private static void printRow(String title, Stream<String> cells) {
        System.out.println(cells.collect(Collectors.joining(" | ", "| " + title + " | ", " |")));
    }
}
