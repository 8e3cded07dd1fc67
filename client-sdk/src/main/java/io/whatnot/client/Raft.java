package io.whatnot.client;

import io.whatnot.core.wire.Endpoints;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * A node inside the application, so that the application's instances form the cluster. Immutable; each method returns a new
 * object.
 *
 * <p>The name of an instance is its endpoint, {@code host:port}. It uses two ports: this one for clients, and the next one for
 * the other instances.
 */
public final class Raft {
    private static final int PORT_MAX = 65_534;

    private final Map<String, String> settings;

    private Raft(Map<String, String> settings) {
        this.settings = Collections.unmodifiableMap(settings);
    }

    /**
     * An instance of a cluster with a fixed list of founding instances. The list must be the same on all of them, in any order.
     * The cluster starts when all have started once; afterwards a majority of them is enough. A single instance is also a
     * cluster; its data ends with its process.
     *
     * @param self the endpoint of this instance, as the others reach it
     * @param founders the endpoints of all instances, with or without this one
     * @throws IllegalArgumentException if an endpoint is invalid
     */
    public static Raft node(String self, String... founders) {
        String own = checked(self);
        String nodes = Arrays.stream(founders)
                .map(Raft::checked)
                .filter(founder -> !founder.equals(own))
                .distinct()
                .map(founder -> "," + member(founder))
                .collect(Collectors.joining());
        return new Raft(Map.of()).set("node", name(own)).set("nodes", member(own) + nodes);
    }

    private static String checked(String endpoint) {
        String checked = Endpoints.checked(endpoint);
        if (port(checked) > PORT_MAX) {
            throw new IllegalArgumentException("\"" + endpoint
                    + "\" has the last port, but other instances connect to the next port; use a port up to "
                    + PORT_MAX);
        }
        return checked;
    }

    private static int port(String endpoint) {
        return Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
    }

    private static String member(String endpoint) {
        return name(endpoint) + "=" + endpoint + "/" + forNodes(endpoint);
    }

    /** The endpoint for nodes of an instance: its next port. The other instances use it, and operators who add nodes. */
    public static String forNodes(String endpoint) {
        String own = checked(endpoint);
        return own.substring(0, own.lastIndexOf(':') + 1) + (port(own) + 1);
    }

    /** The endpoint, in the letters that a node's name may have. */
    private static String name(String endpoint) {
        String name = endpoint.replaceAll("[^A-Za-z0-9.]+", "-");
        return name.startsWith("-") ? "n" + name : name;
    }

    /**
     * The number of voters: 1 to 9, preferably odd; default 3. The cluster starts when this number of instances has started, and
     * needs a majority of them. Only with {@link NamespaceManager.Builder#withGossip}.
     */
    public Raft voters(int count) {
        return set("gossip.voters", Integer.toString(count));
    }

    /** The data folder of this node. It must survive restarts, and each node needs its own. */
    public Raft data(Path folder) {
        return set("data", folder.toString());
    }

    /**
     * The files for TLS, in PEM format. Used between the instances and for clients.
     *
     * @param certificate the node's certificate, with the names of its host and its cluster
     * @param key the private key of this certificate
     * @param authorities the certificates of the authorities for nodes and clients
     */
    public Raft tls(Path certificate, Path key, Path authorities) {
        return set("tls.certificate", certificate.toString())
                .set("tls.key", key.toString())
                .set("tls.authorities", authorities.toString());
    }

    /** Sets any setting of a node's configuration file, by its name there, such as {@code raft.electionTimeoutMillis}. */
    public Raft set(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(settings);
        more.put(
                Objects.requireNonNull(name, "name must not be null"),
                Objects.requireNonNull(value, "value must not be null"));
        return new Raft(more);
    }

    /** All settings. */
    public Map<String, String> settings() {
        return settings;
    }
}
