package io.whatnot.node.faults.clients;

import io.whatnot.node.cluster.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Clients as processes. One that was killed comes back as another client, from the same place. */
public final class FaultyClients implements AutoCloseable {
    private static final Duration STOP = Duration.ofSeconds(90);
    private static final Duration FINISH = Duration.ofSeconds(60);

    /** How the clients get to the cluster. */
    public interface Ways {
        int clients();

        /** The flags of that client's JVM; files that they name go into the folder. */
        List<String> flags(int client, Path folder) throws IOException;

        /** Where the cluster is now. */
        String endpoints();

        /** Multiplies the pauses of the workloads. With 1 they keep all cores busy, and so get a low priority. */
        default int slowness() {
            return 1;
        }
    }

    private final Ways ways;
    private final Path folder;
    private final String counters;
    private final Random random;
    private final List<NodeProcess> processes = new ArrayList<>();
    private final List<Path> histories = new ArrayList<>();
    private final int[] lives;
    private long generation;
    private int checks;

    private FaultyClients(Ways ways, Path folder, String counters, long seed) {
        this.ways = ways;
        this.folder = folder;
        this.counters = counters;
        this.random = new Random(seed);
        this.lives = new int[ways.clients()];
    }

    public static FaultyClients start(Ways ways, Path folder, String counters, long seed) throws IOException {
        FaultyClients clients = new FaultyClients(ways, folder, counters, seed);
        Files.createDirectories(folder);
        for (int client = 0; client < clients.lives.length; client++) {
            clients.processes.add(clients.launch(client));
        }
        return clients;
    }

    private NodeProcess launch(int client) throws IOException {
        String name = "c" + (client + 1) + "-" + ++lives[client];
        Path history = folder.resolve(name + ".history");
        histories.add(history);
        List<String> flags = new ArrayList<>(ways.flags(client, folder));
        flags.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
        flags.addAll(Certificates.ofClient());
        Path log = folder.resolve("c" + (client + 1) + ".log");
        List<String> arguments = List.of(
                name,
                ways.endpoints(),
                history.toString(),
                Long.toString(random.nextLong()),
                Long.toString(generation),
                counters);
        if (ways.slowness() == 1) {
            return NodeProcess.startWithLowPriority(log, ClientProcess.class, flags, arguments);
        }
        flags.add("-D" + ClientProcess.SLOWNESS + "=" + ways.slowness());
        return NodeProcess.start(log, ClientProcess.class, flags, arguments);
    }

    /** Some node is somewhere else now: whoever connects for the first time has to know. */
    public void nodesHaveMoved() throws IOException {
        for (NodeProcess process : processes) {
            process.tell("nodes " + ways.endpoints());
        }
    }

    public int size() {
        return lives.length;
    }

    public NodeProcess client(int client) {
        return processes.get(client);
    }

    /** SIGKILL, while it waits, holds, renews; then there is another. */
    public void killAndReplace(int client) throws IOException, InterruptedException {
        processes.get(client).kill();
        processes.set(client, launch(client));
    }

    /** The cluster has lost its memory: what was written before is not counted on any more. */
    public void enterNextGeneration() throws IOException {
        generation++;
        for (NodeProcess process : processes) {
            process.tell("generation " + generation);
        }
    }

    public long generation() {
        return generation;
    }

    /** Changes what all clients get when they ask for a token. */
    public void supplyTokens(TokenSupplier.Supply supply) throws IOException {
        for (NodeProcess process : processes) {
            process.tell("tokens " + supply);
        }
    }

    /**
     * Has all clients try their open objects and record the results; tells which clients did not.
     *
     * @param leasesMustLast whether a lease that was lost since the last check is a violation
     */
    public List<String> checkOpenObjects(boolean leasesMustLast) throws IOException {
        int check = ++checks;
        for (NodeProcess process : processes) {
            process.tell("check " + check + " " + leasesMustLast);
        }
        return each(STOP, process -> process.output().contains(ClientProcess.checked(check)), "check its objects");
    }

    /** What all clients that ever were have written down. */
    public List<Path> histories() {
        return List.copyOf(histories);
    }

    /** Stops all workloads; tells what went wrong with that. */
    public List<String> stop() throws IOException {
        for (NodeProcess process : processes) {
            process.tell("stop");
        }
        return each(STOP, process -> process.output().contains(ClientProcess.STOPPED), "stop");
    }

    /** Has all of them say what they have come to, and end; tells what went wrong with that. */
    public List<String> finish(long revision) throws IOException {
        for (NodeProcess process : processes) {
            process.tell("finish " + revision);
        }
        return each(FINISH, process -> !process.isAlive(), "end");
    }

    private List<String> each(Duration atMost, Predicate<NodeProcess> done, String what) {
        List<String> wrong = new ArrayList<>();
        for (int client = 0; client < processes.size(); client++) {
            NodeProcess process = processes.get(client);
            try {
                Awaitility.await().atMost(atMost).until(() -> done.test(process));
            } catch (ConditionTimeoutException e) {
                wrong.add("I14 every call is answered: client " + (client + 1) + " does not " + what + " within "
                        + atMost.toSeconds() + " s");
            }
        }
        return wrong;
    }

    /** The clients that ended though nothing was done to them. */
    public List<Integer> endedByThemselves() {
        return IntStream.range(0, processes.size())
                .filter(client -> !processes.get(client).isAlive())
                .boxed()
                .toList();
    }

    @Override
    public void close() {
        processes.forEach(NodeProcess::close);
    }
}
