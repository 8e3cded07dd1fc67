package io.whatnot.samples.demo;

import io.whatnot.cache.*;
import io.whatnot.client.*;
import io.whatnot.core.model.*;
import java.io.*;
import java.nio.file.*;
import java.time.*;
import java.util.*;

/**
 * A service for the releases from 344ed58d on, with a counter under a lock and a coherent cache over the files of a folder.
 * It answers each line of its input with a line that begins with "=". Never adapt it to a later version.
 *
 * <p>Arguments: "elastic" and its own endpoint, or "client" and that of a node; the folder; the ttl of its session in seconds.
 */
public final class Service {
    private final NamespaceManager whatnot;
    private final Namespace shop;
    private final Path rows;
    private final CoherentCache<Integer, String> cache;
    private int loads;

    /** The commands of a service for a later release. */
    interface Command {
        Object obey(CoherentCache<Integer, String> cache, String[] words) throws Exception;
    }

    private Service(NamespaceManager whatnot, Path folder) throws IOException {
        this.whatnot = whatnot;
        this.shop = whatnot.namespace("shop");
        this.rows = Files.createDirectories(folder.resolve("rows"));
        this.cache = CoherentCache.in(shop, "/rows").readWait(Duration.ofMinutes(1)).build(this::load);
    }

    public static void main(String[] arguments) throws Exception {
        Path folder = Path.of(arguments[2]);
        NamespaceManager.Builder builder = builder(arguments[3]);
        NamespaceManager whatnot = arguments[0].equals("elastic")
                ? builder.cluster("shop").withPeers(new Named(new FolderPeers(folder, arguments[1]))).build()
                : builder.connect(arguments[1]);
        serve(whatnot, folder, (cache, words) -> {
            throw new IllegalArgumentException(words[0]);
        });
    }

    static NamespaceManager.Builder builder(String ttlSeconds) {
        return NamespaceManager.builder()
                .name("service")
                .sessionTtl(Duration.ofSeconds(Long.parseLong(ttlSeconds)))
                .cachedLeases(5_000, Duration.ofHours(1))
                .requestTimeout(Duration.ofMinutes(2));
    }

    static void serve(NamespaceManager whatnot, Path folder, Command more) throws Exception {
        Runtime.getRuntime().addShutdownHook(new Thread(whatnot::close));
        Service service = new Service(whatnot, folder);
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            try {
                System.out.println("= " + service.obey(line.split(" "), more));
            } catch (RuntimeException e) {
                System.out.println("= failed: " + e);
            }
        }
        Runtime.getRuntime().halt(3);
    }

    private Object obey(String[] words, Command more) throws Exception {
        switch (words[0]) {
            case "count":
                try (LeaseContext use = shop.lease("/count").cached().acquire()) {
                    long next = shop.get("/count").map(it -> Long.parseLong(it.value().text())).orElse(0L) + 1;
                    shop.put("/count", Value.of(Long.toString(next)), Put.with().lease(use));
                    return next + " " + use.token().value();
                }
            case "write":
                int key = Integer.parseInt(words[1]);
                cache.update(key, () -> Files.writeString(rows.resolve(words[1]), words[2]));
                return "written";
            case "read": // the rows below a number: how many were loaded, and all their values
                int before = loads;
                StringBuilder values = new StringBuilder();
                for (int row = 0; row < Integer.parseInt(words[1]); row++) {
                    values.append(cache.get(row));
                }
                return (loads - before) + " " + values;
            case "voters":
                return whatnot.admin().members().stream().filter(it -> it.role().equals("voter")).map(Admin.Member::endpoint).toList();
            case "level":
                whatnot.admin().raiseLevel(Integer.parseInt(words[1]));
                return "raised";
            case "tokens":
                whatnot.admin().raiseTokensAbove(Long.parseLong(words[1]));
                return "raised";
            case "status":
                NodeStatus own = whatnot.nodes().get(0);
                return own.clusterId() + " " + own.role();
            default:
                return more.obey(cache, words);
        }
    }

    private String load(int row) throws IOException {
        loads++;
        Path file = rows.resolve(Integer.toString(row));
        return Files.exists(file) ? Files.readString(file) : "";
    }

    /** The name of the service gets into the record, so it must not be that of a folder. */
    private record Named(Peers peers) implements Peers {
        @Override public String service() { return "the instances of the test"; }
        @Override public String ownEndpoint() throws IOException { return peers.ownEndpoint(); }
        @Override public List<String> endpoints() throws IOException { return peers.endpoints(); }
        @Override public Identity identify() throws IOException { return peers.identify(); }
        @Override public Fate fateOf(Identity process) throws IOException { return peers.fateOf(process); }
        @Override public Optional<RecordStore> recordOf(String cluster) { return peers.recordOf(cluster); }
    }
}
