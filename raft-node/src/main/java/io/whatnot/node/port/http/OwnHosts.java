package io.whatnot.node.port.http;

import com.google.common.net.InternetDomainName;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * The values of the header {@code Host} that mean this cluster. In DNS rebinding, a website lets its own name resolve to
 * a node. So a name counts only if no stranger can own it.
 */
final class OwnHosts {
    private static final String KUBERNETES_DOMAIN = ".cluster.local";

    private final String listen;
    private final Supplier<List<String>> nodes;

    /**
     * @param listen the host at which the server listens
     * @param nodes supplies the hosts of the nodes
     */
    OwnHosts(String listen, Supplier<List<String>> nodes) {
        this.listen = listen;
        this.nodes = nodes;
    }

    /** @throws IllegalArgumentException if the header names another host */
    void require(String header) {
        String host = header.replaceFirst(":[0-9]*$", "").toLowerCase(Locale.ROOT);
        boolean isAddress = host.startsWith("[") || host.matches("[0-9.]+");
        if (!isAddress
                && !host.equals("localhost")
                && !host.equalsIgnoreCase(listen)
                && nodes.get().stream().noneMatch(node -> means(host, node.toLowerCase(Locale.ROOT)))) {
            throw new IllegalArgumentException("\"" + host
                    + "\" is not a name of a node of this cluster. To protect the data from other websites, use"
                    + " the node's IP address, or a host name from its configuration (nodes or listen.http)."
                    + " A name from nodes may lack its last labels, unless it then ends like a public domain");
        }
    }

    private static boolean means(String host, String node) {
        if (host.equals(node)) {
            return true;
        }
        String full = node.endsWith(".svc") ? node + KUBERNETES_DOMAIN : node;
        // In Kubernetes, POD.SERVICE.NAMESPACE.svc is also reached by the name of its service.
        String service = full.contains(".svc.") ? full.substring(full.indexOf('.') + 1) : full;
        return (begins(full, host) || begins(service, host)) && isPrivate(host);
    }

    private static boolean begins(String name, String labels) {
        return (name + ".").startsWith(labels + ".");
    }

    /** Anybody can register whatnot.dev, which is also the short name of a service in the namespace "dev". */
    private static boolean isPrivate(String host) {
        return InternetDomainName.isValid(host)
                && !InternetDomainName.from(host).hasPublicSuffix();
    }
}
