package io.whatnot.client.internal.peers;

import io.whatnot.core.wire.Endpoints;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds all other instances of a cluster without its table, where they can only be in this process or on this machine. Once these have
 * answered, a start need not wait for the fence.
 */
final class Neighbours {
    private static final Pattern IN_PROCESS = Pattern.compile("jdbc:h2:mem:.*");
    private static final Pattern IN_FILE = Pattern.compile("jdbc:h2:(?!tcp:|ssl:).*");
    private static final Pattern ON_LOOPBACK =
            Pattern.compile("jdbc:[a-z0-9:]+//(localhost|127(\\.[0-9]+){3}|\\[::1])(:[0-9]+)?([/?].*)?");

    /** The instances in this process, each with the URL of its database once it has connected. */
    private static final Map<Neighbours, String> OF_PROCESS = new ConcurrentHashMap<>();

    private final String cluster;
    private final String endpoint;
    private final ProcessLock lock;
    private final boolean isOfTest;

    /** @param isOfTest whether this process has started the database for a test */
    Neighbours(String cluster, String endpoint, ProcessLock lock, boolean isOfTest) {
        this.cluster = cluster;
        this.endpoint = endpoint;
        this.lock = lock;
        this.isOfTest = isOfTest;
    }

    /** Call it before this instance is listed. */
    void uses(Dialect database) {
        OF_PROCESS.put(this, database.url());
    }

    /** Whether only this instance's address keeps it from finding them. */
    boolean couldBeFound() {
        return !OwnAddress.isUsualOnLoopback(endpoint)
                && ON_LOOPBACK.matcher(OF_PROCESS.getOrDefault(this, "")).matches();
    }

    /** Their ports; null if they can be anywhere. */
    @Nullable
    Set<Integer> ports(PeerTable table) throws IOException {
        String url = table.dialect().url();
        if (isOfTest || IN_PROCESS.matcher(url).matches()) {
            return OF_PROCESS.entrySet().stream()
                    .filter(each ->
                            !each.getKey().equals(this) && each.getKey().cluster.equals(cluster))
                    .filter(each -> each.getValue().equals(url))
                    .map(each -> Endpoints.port(each.getKey().endpoint))
                    .collect(Collectors.toSet());
        }
        boolean isServer = OwnAddress.isUsualOnLoopback(endpoint)
                && ON_LOOPBACK.matcher(url).matches()
                && !table.hasSeveralMachines();
        return isServer || IN_FILE.matcher(url).matches() ? onThisMachine(lock, endpoint, isServer) : null;
    }

    /**
     * The ports of the other instances on this machine that may be of this lock's cluster; null if they can't be found.
     *
     * @param scansPorts whether an instance may have another temporary folder, and so shows only by its ports
     */
    static @Nullable Set<Integer> onThisMachine(ProcessLock lock, String endpoint, boolean scansPorts) {
        Map<Integer, Boolean> running = lock.running();
        if (running == null) {
            return null;
        }
        Set<Integer> ports = new HashSet<>(scansPorts ? OwnAddress.takenPorts(Endpoints.host(endpoint)) : Set.of());
        ports.addAll(running.keySet());
        ports.removeIf(port -> !running.getOrDefault(port, true) || port == Endpoints.port(endpoint));
        return ports;
    }

    void close() {
        OF_PROCESS.remove(this);
    }
}
