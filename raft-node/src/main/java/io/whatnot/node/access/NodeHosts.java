package io.whatnot.node.access;

import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.Origin;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The addresses of the machines that the configuration names as nodes. */
public final class NodeHosts {
    private static final Logger LOG = LoggerFactory.getLogger(NodeHosts.class);

    private final Supplier<List<String>> endpoints;
    private final Executor resolver;
    private final boolean areElastic;
    private final AtomicBoolean resolving = new AtomicBoolean();
    private volatile Set<InetAddress> addresses;

    /**
     * Resolves the host names of all nodes.
     *
     * @param endpoints supplies the nodes' endpoints, host:port; called for each lookup
     * @param resolver runs later lookups in the background
     */
    public NodeHosts(Supplier<List<String>> endpoints, Executor resolver) {
        this(endpoints, resolver, false);
    }

    /** @param areElastic whether the nodes are elastic instances, which any host may add to */
    public NodeHosts(Supplier<List<String>> endpoints, Executor resolver, boolean areElastic) {
        this.areElastic = areElastic;
        this.endpoints = endpoints;
        this.resolver = resolver;
        this.addresses = resolve();
    }

    boolean areElastic() {
        return areElastic;
    }

    /** Classifies a connection by its remote address. */
    Origin originOf(@Nullable InetAddress address) {
        if (address == null) {
            return Origin.ELSEWHERE;
        }
        if (address.isLoopbackAddress()) {
            return Origin.HERE;
        }
        return contains(address) ? Origin.NODE : Origin.ELSEWHERE;
    }

    /** The hosts of the nodes, as they are written in their endpoints. Does no DNS lookup. */
    public List<String> names() {
        return endpoints.get().stream().map(Endpoints::host).toList();
    }

    /** Whether a node has this address. A miss starts a new lookup, so a later call may succeed. Never blocks. */
    private boolean contains(InetAddress address) {
        if (addresses.contains(address)) {
            return true;
        }
        if (resolving.compareAndSet(false, true)) {
            resolver.execute(() -> {
                try {
                    addresses = resolve();
                } finally {
                    resolving.set(false);
                }
            });
        }
        return false;
    }

    private Set<InetAddress> resolve() {
        Set<InetAddress> found = new HashSet<>();
        Set<String> hosts = new LinkedHashSet<>();
        endpoints.get().forEach(endpoint -> hosts.add(Endpoints.host(endpoint)));
        for (String host : hosts) {
            try {
                found.addAll(Set.of(InetAddress.getAllByName(host)));
            } catch (UnknownHostException e) {
                LOG.info(
                        "the address of {} can't be found; this node refuses administration commands that it"
                                + " forwards",
                        host);
            }
        }
        return found;
    }
}
