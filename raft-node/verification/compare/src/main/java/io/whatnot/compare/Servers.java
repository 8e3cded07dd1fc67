package io.whatnot.compare;

import static io.whatnot.compare.clients.Clients.NODES;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A new cluster of one system, with the defaults of that system. */
public final class Servers {
    /** Above the ports of scripts/cluster, and below those of outgoing connections. */
    private static final AtomicInteger LAST_PORT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(30_000, 32_500));

    /** Where all clusters run. The folder {@code data} is in memory, unless {@code disk} is true. */
    public record Site(Path root, Path data, Path logs, boolean disk, Processes processes, Hosts hosts) {}

    private final Site site;
    private final Contender contender;
    private final List<ProcessHandle> running = new ArrayList<>();

    public Servers(Site site, Contender contender) {
        this.site = site;
        this.contender = contender;
    }

    /** Returns the addresses for clients. */
    public List<String> start() throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory(site.data, contender.id());
        return switch (contender) {
            case WHATNOT, RELEASE -> usesScript() ? startWhatnot() : startWhatnotApart(folder);
            case ELASTIC, ELASTIC_RELEASE -> startElastic(folder);
            case FLOOR -> startFloor(folder);
            case ETCD -> startEtcd(folder);
            case ZOOKEEPER -> startZooKeeper(folder);
            case HAZELCAST -> startHazelcast(folder);
            case REDIS, REDISSON -> startRedis(folder);
            case ADVISORY, TABLE -> List.of(System.getProperty("compare.postgresql")); // the script runs it
            case CAFFEINE, INFINISPAN -> List.of();
        };
    }

    List<ProcessHandle> processes() {
        return List.copyOf(running);
    }

    public void stop() throws IOException, InterruptedException {
        running.forEach(ProcessHandle::destroyForcibly);
        if (usesScript()) {
            for (int node = 0; node < NODES; node++) {
                if (Files.exists(whatnotFile(node, "log"))) {
                    Files.copy(whatnotFile(node, "log"), log(node), StandardCopyOption.REPLACE_EXISTING);
                }
            }
            cluster("down");
        } else {
            running.forEach(process -> process.onExit().join());
        }
        running.clear();
    }

    /** It runs its nodes on one host. */
    private boolean usesScript() {
        return contender.isWhatnot() && site.hosts.equals(Hosts.LOOPBACK);
    }

    private List<String> startWhatnotApart(Path folder) throws IOException {
        List<String> clients = freeAddresses();
        List<String> peers = freeAddresses();
        String nodes = IntStream.range(0, NODES)
                .mapToObj(node ->
                        "{id: n%d, client: '%s', raft: '%s'}".formatted(node, clients.get(node), peers.get(node)))
                .collect(Collectors.joining(", "));
        for (int node = 0; node < NODES; node++) {
            Path file = Files.writeString(
                    folder.resolve(node + ".yaml"),
                    "{cluster: compare, node: n%d, data: '%s', insecure: true, nodes: [%s]}"
                            .formatted(node, folder.resolve("n" + node), nodes));
            ProcessBuilder java = Processes.java("1g", "io.whatnot.node.NodeMain", List.of("--config=" + file));
            java.command().set(java.command().indexOf("-cp") + 1, System.getProperty("compare.nodeClassPath"));
            launch(node, java);
        }
        return awaitPorts(clients);
    }

    private List<String> startWhatnot() throws IOException, InterruptedException {
        cluster("up");
        for (int node = 0; node < NODES; node++) {
            ProcessHandle.of(Long.parseLong(
                            Files.readString(whatnotFile(node, "pid")).strip()))
                    .ifPresent(running::add);
        }
        return Files.readAllLines(site.data.resolve(contender.id() + "/nodes")).stream()
                .map(line -> line.split(" ", -1)[1])
                .toList();
    }

    private void cluster(String command) throws IOException, InterruptedException {
        Path checkout = contender == Contender.RELEASE ? Processes.release() : site.root;
        ProcessBuilder script =
                new ProcessBuilder(checkout.resolve("scripts/cluster").toString(), command);
        script.environment()
                .put("WHATNOT_CLUSTER_DIR", site.data.resolve(contender.id()).toString());
        script.environment().put("WHATNOT_RAFT_LOG", site.disk ? "rocksdb" : "memory");
        if (site.processes
                        .start(script, site.logs.resolve(contender.id() + "-cluster.log"))
                        .waitFor()
                != 0) {
            throw new IOException("\"scripts/cluster " + command + "\" has failed.");
        }
    }

    private Path whatnotFile(int node, String name) {
        return site.data.resolve(contender.id() + "/n" + (node + 1) + "/" + name);
    }

    /** Starts two instances, and returns their folder and an endpoint for the third. */
    private List<String> startElastic(Path folder) throws IOException {
        for (int node = 0; node < NODES - 1; node++) {
            Path ready = folder.resolve("ready" + node);
            List<String> arguments = List.of(ready.toString(), folder.toString(), address(node, freePairOfPorts()));
            ProcessBuilder java = Processes.defaultJava(ElasticInstance.class.getName(), arguments);
            launch(node, contender.isRelease() ? Processes.withRelease(java) : java);
            awaitStart(() -> Files.exists(ready));
        }
        return List.of(folder.toString(), address(NODES - 1, freePairOfPorts()));
    }

    /** The leader starts last, and connects to the others. */
    private List<String> startFloor(Path folder) throws IOException {
        List<Integer> ports =
                IntStream.range(0, NODES).mapToObj(node -> freePort()).toList();
        for (int node = NODES - 1; node >= 0; node--) {
            Path ready = folder.resolve("ready" + node);
            List<String> arguments = new ArrayList<>(List.of(ready.toString()));
            (node == 0 ? ports : List.of(ports.get(node))).forEach(port -> arguments.add(port.toString()));
            launch(node, Processes.java("64m", FloorNode.class.getName(), arguments));
            awaitStart(() -> Files.exists(ready));
        }
        return List.of(address(0, ports.get(0)), address(1, ports.get(1)));
    }

    private List<String> startEtcd(Path folder) throws IOException {
        List<String> clients = freeAddresses();
        List<String> peers = freeAddresses();
        String members = IntStream.range(0, NODES)
                .mapToObj(node -> "e" + node + "=http://" + peers.get(node))
                .collect(Collectors.joining(","));
        for (int node = 0; node < NODES; node++) {
            String client = "http://" + clients.get(node);
            String peer = "http://" + peers.get(node);
            ProcessBuilder etcd = new ProcessBuilder(
                    "etcd",
                    "--name=e" + node,
                    "--data-dir=" + folder.resolve("e" + node),
                    "--initial-cluster=" + members,
                    "--log-level=error",
                    "--listen-client-urls=" + client,
                    "--advertise-client-urls=" + client,
                    "--listen-peer-urls=" + peer,
                    "--initial-advertise-peer-urls=" + peer);
            // etcd refuses a flag that a variable also sets, and its members must not talk through a proxy.
            etcd.environment().keySet().removeIf(name -> name.matches("(?i)ETCD_.*|(HTTPS?|ALL)_PROXY"));
            launch(node, etcd);
        }
        return awaitPorts(clients);
    }

    private List<String> startZooKeeper(Path folder) throws IOException {
        List<String> clients = freeAddresses();
        List<String> common = new ArrayList<>(List.of(
                "tickTime=2000", "initLimit=10", "syncLimit=5", "maxClientCnxns=0", "admin.enableServer=false"));
        for (int node = 0; node < NODES; node++) {
            common.add("server." + (node + 1) + "=" + address(node, freePort()) + ":" + freePort() + ";"
                    + clients.get(node));
        }
        for (int node = 0; node < NODES; node++) {
            Path data = Files.createDirectory(folder.resolve("z" + node));
            Files.writeString(data.resolve("myid"), Integer.toString(node + 1));
            List<String> settings = new ArrayList<>(common);
            settings.add("dataDir=" + data);
            Path file = Files.write(data.resolve("zoo.cfg"), settings);
            launch(
                    node,
                    Processes.java(
                            "1g", "org.apache.zookeeper.server.quorum.QuorumPeerMain", List.of(file.toString())));
        }
        return awaitPorts(clients);
    }

    private List<String> startHazelcast(Path folder) throws IOException {
        List<String> addresses = freeAddresses();
        for (int node = 0; node < NODES; node++) {
            List<String> arguments = List.of(
                    folder.resolve("ready" + node).toString(), addresses.get(node), String.join(",", addresses));
            launch(node, Processes.java("1g", HazelcastMember.class.getName(), arguments));
        }
        awaitStart(() -> IntStream.range(0, NODES).allMatch(node -> Files.exists(folder.resolve("ready" + node))));
        return addresses;
    }

    /** One server. In memory it writes no log at all, and on disk it syncs each change before it answers. */
    private List<String> startRedis(Path folder) throws IOException {
        int port = freePort();
        List<String> settings = List.of(
                "bind " + site.hosts.address(0),
                "protected-mode no",
                "port " + port,
                "save \"\"",
                "appendonly " + (site.disk ? "yes" : "no"),
                "appendfsync always");
        Path file = Files.write(folder.resolve("redis.conf"), settings);
        launch(0, new ProcessBuilder("redis-server", file.toAbsolutePath().toString()).directory(folder.toFile()));
        return awaitPorts(List.of(address(0, port)));
    }

    private void launch(int node, ProcessBuilder server) throws IOException {
        running.add(site.processes.start(site.hosts.on(node, server), log(node)).toHandle());
    }

    private Path log(int node) {
        return site.logs.resolve(contender.id() + "-" + (node + 1) + ".log");
    }

    private List<String> awaitPorts(List<String> addresses) {
        awaitStart(() -> addresses.stream().allMatch(Servers::listens));
        return addresses;
    }

    private void awaitStart(Callable<Boolean> started) {
        await("the start of " + contender.title)
                .atMost(Duration.ofMinutes(3))
                .failFast("A server has ended.", () -> !running.stream().allMatch(ProcessHandle::isAlive))
                .until(started);
    }

    private static boolean listens(String address) {
        URI parsed = URI.create("//" + address);
        try (Socket socket = new Socket(parsed.getHost(), parsed.getPort())) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private String address(int node, int port) {
        return site.hosts.address(node) + ":" + port;
    }

    private List<String> freeAddresses() {
        return IntStream.range(0, NODES)
                .mapToObj(node -> address(node, freePort()))
                .toList();
    }

    /** The first of two ports in a row. */
    private static int freePairOfPorts() {
        while (true) {
            int first = freePort();
            if (freePort() == first + 1) {
                return first;
            }
        }
    }

    private static int freePort() {
        while (true) {
            try (ServerSocket socket =
                    new ServerSocket(LAST_PORT.incrementAndGet(), 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException taken) {
                // Try the next one.
            }
        }
    }
}
