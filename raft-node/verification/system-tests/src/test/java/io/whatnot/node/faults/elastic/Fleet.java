package io.whatnot.node.faults.elastic;

import com.google.common.util.concurrent.Uninterruptibles;
import io.whatnot.node.cluster.NodeProcess;
import io.whatnot.node.raft.v1.ElasticMessages.StoredRecord;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The instances of a service. Starts them, notices when they are ready or have ended, and tells the platform. */
final class Fleet implements AutoCloseable {
    private static final String DNS_NAME = "instances.test";
    private static final int OLD_ADDRESS_ONE_IN = 5;
    private static final int LATE_PROOF_ONE_IN = 3;
    private static final int LATE_PROOF_MILLIS_MAX = 8_000;
    private static final int MACHINES = 3;

    /** What {@link InstanceProcess} needs for itself. With more, nobody would notice that whatnot-all lacks a class. */
    private static final Pattern OF_THE_HOST =
            Pattern.compile("/system-tests/target/test-classes|/(slf4j|HikariCP|h2database|postgresql|mariadb|guava)/");

    private final ElasticPlan plan;
    private final Path folder;
    private final ElasticNetwork network;
    private final PlayedPlatform platform;
    private final PlatformServer server;
    private final @Nullable FaultyDatabase database;
    private final BiConsumer<String, String> violated;
    private final Random random;
    private final List<FaultyInstance> running = new CopyOnWriteArrayList<>();
    private final List<String> oldAddresses = new ArrayList<>();
    private final List<Path> histories = new CopyOnWriteArrayList<>();
    private final Thread watcher = new Thread(this::watch, "fleet");

    Fleet(
            ElasticPlan plan,
            Path folder,
            ElasticNetwork network,
            PlayedPlatform platform,
            BiConsumer<String, String> violated)
            throws IOException {
        this.plan = plan;
        this.folder = folder;
        this.network = network;
        this.platform = platform;
        this.violated = violated;
        this.random = new Random(plan.seed());
        this.server = new PlatformServer(platform, network.newAddress());
        this.database = plan.database() == null ? null : new FaultyDatabase(plan.database(), plan.seed());
        watcher.setDaemon(true);
        watcher.start();
    }

    FaultyDatabase database() {
        return Objects.requireNonNull(database, "this run has no database");
    }

    /** That of Peers.directory. */
    Path directory() {
        return folder.resolve("peers");
    }

    /** The record in the database or the directory; empty if there is none. */
    StoredRecord record() throws IOException {
        return database != null ? database.record() : DirectoryAccidents.recordIn(directory());
    }

    boolean reachesRecord(String address) {
        return database == null || database.worksFor(address);
    }

    /** All processes that have not ended, the oldest first. */
    List<FaultyInstance> running() {
        return List.copyOf(running);
    }

    /** Those of them that no fault is about to end. */
    List<FaultyInstance> staying() {
        return running.stream().filter(instance -> !instance.isDoomed()).toList();
    }

    /** What all instances that ever ran have recorded. */
    List<Path> histories() {
        return List.copyOf(histories);
    }

    /** Starts an instance, mostly at a new address. */
    synchronized FaultyInstance start() throws IOException {
        String name = "i" + (histories.size() + 1);
        boolean isOld = random.nextInt(OLD_ADDRESS_ONE_IN) == 0 && !oldAddresses.isEmpty();
        String address = isOld ? oldAddresses.remove(oldAddresses.size() - 1) : network.newAddress();
        String endpoint = network.endpoint(address);
        Path history = folder.resolve(name + ".history");
        histories.add(history);
        List<String> arguments = new ArrayList<>(List.of(
                name, endpoint, network.clientListener(address), network.raftListener(address), history.toString()));
        if (plan.usesDns()) {
            arguments.add(network.endpoint(DNS_NAME));
        } else if (plan.usesDirectory()) {
            arguments.add(directory().toString());
        } else if (database != null) {
            arguments.add(database.urlFor(address));
        } else {
            // An instance at an old address may be a container that has started again in its pod.
            String sandbox = random.nextBoolean() ? address : name;
            arguments.addAll(List.of(server.endpoint(), sandbox, "m" + random.nextInt(MACHINES)));
        }
        network.open(address);
        platform.started(endpoint);
        writeHosts(Stream.concat(addresses(), Stream.of(address)));
        Path log = Files.writeString(folder.resolve(name + ".log"), name + " is at " + endpoint + "\n");
        NodeProcess process = NodeProcess.start(log, InstanceProcess.class, flags(address), arguments);
        FaultyInstance instance = new FaultyInstance(name, address, process);
        running.add(instance);
        return instance;
    }

    private List<String> flags(String address) throws IOException {
        List<String> flags = new ArrayList<>(BoundSockets.flags(address));
        flags.addAll(List.of(
                "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
                "-Dsun.net.inetaddr.ttl=1",
                // A process that is killed can't delete its folder. With a database, only those that share its
                // folder can prove its death.
                "-Djava.io.tmpdir="
                        + Files.createDirectories(folder.resolve("tmp" + Math.floorMod(address.hashCode(), MACHINES))),
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
                "-Dorg.slf4j.simpleLogger.showDateTime=true",
                "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS"));
        if (plan.usesOneJar()) {
            flags.addAll(List.of("-cp", classPathWithOneJar())); // of two class paths, Java uses the last
        }
        return flags;
    }

    private static String classPathWithOneJar() {
        return Stream.concat(
                        Stream.of(System.getProperty("whatnot-all")),
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                                .filter(OF_THE_HOST.asPredicate()))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private Stream<String> addresses() {
        return running.stream().map(FaultyInstance::address);
    }

    private void writeHosts(Stream<String> addresses) throws IOException {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        addresses.forEach(address -> lines.add(address + " " + DNS_NAME));
        Path next = Files.write(folder.resolve("hosts.next"), lines);
        Files.move(next, folder.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }

    private void watch() {
        try {
            while (true) {
                for (FaultyInstance instance : running) {
                    if (!instance.process().isAlive()) {
                        ended(instance);
                    } else if (!instance.isReady() && instance.hasPrinted(InstanceProcess.READY)) {
                        network.addToService(instance.address());
                        instance.becameReady();
                    }
                }
                TimeUnit.MILLISECONDS.sleep(100);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // it is closed
        } catch (IOException e) {
            violated.accept("the test can write its files", e.toString());
        }
    }

    private synchronized void ended(FaultyInstance instance) throws IOException {
        if (instance.doom()) {
            violated.accept("I13 no node ends by itself", instance + " did; it said\n" + instance.lastWords());
        }
        String address = instance.address();
        network.removeFromService(address);
        network.refuse(address);
        boolean isLate = instance.wasKilled() && random.nextInt(LATE_PROOF_ONE_IN) == 0;
        Duration delay = Duration.ofMillis(isLate ? random.nextInt(LATE_PROOF_MILLIS_MAX) : 0);
        platform.ended(instance.toString(), network.endpoint(address), delay);
        running.remove(instance);
        writeHosts(addresses());
        oldAddresses.add(address);
    }

    @Override
    public void close() throws IOException {
        watcher.interrupt();
        Uninterruptibles.joinUninterruptibly(watcher);
        running.forEach(FaultyInstance::kill);
        server.close();
        if (database != null) {
            database.close();
        }
    }
}
