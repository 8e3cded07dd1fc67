package io.whatnot.node.config;

import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.config.SettingValues.Raw;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the settings of the port for etcd's clients. */
final class EtcdSettings {
    private static final String NAMESPACE = "[a-z0-9][a-z0-9._-]{0,63}";

    private final SettingValues values;
    private final Problems problems;

    EtcdSettings(SettingValues values, Problems problems) {
        this.values = values;
        this.problems = problems;
    }

    /**
     * Returns null if the port is off.
     *
     * @param listen the value of {@code listen.etcd}
     * @param taken the node's other listen addresses
     * @param client this node's client endpoint under {@code nodes}; empty if it has none
     */
    NodeConfig.@Nullable Etcd read(Raw listen, List<String> taken, String client, boolean hasTls) {
        String namespace = values.text(Setting.ETCD_NAMESPACE);
        if (!namespace.matches(NAMESPACE)) {
            problems.add(values.origin(Setting.ETCD_NAMESPACE) + ": etcd.namespace is \"" + namespace
                    + "\"; a name has 1 to 64 characters of a-z 0-9 . _ - and starts with a letter or digit");
        }
        String advertised = advertised();
        if (!Endpoints.isOne(listen.text())) {
            return null;
        }
        if (taken.contains(listen.text())) {
            problems.add(listen.origin() + ": listen.etcd is " + listen.text()
                    + ", but the node already listens there for clients, nodes or HTTP; give it its own port");
        }
        if (advertised.isEmpty()) {
            advertised = isLocal(listen.text()) && Endpoints.isOne(client)
                    ? Endpoints.host(client) + ":" + Endpoints.port(listen.text())
                    : listen.text();
        }
        return new NodeConfig.Etcd(listen.text(), (hasTls ? "https://" : "http://") + advertised, namespace);
    }

    private String advertised() {
        String text = values.text(Setting.ETCD_ENDPOINT);
        if (text.isEmpty()) {
            return "";
        }
        String problem = Endpoints.problem(text);
        if (problem == null && isLocal(Endpoints.checked(text))) {
            problem = "\"" + text + "\" has a meaning only on this machine; write the host that clients connect to";
        }
        if (problem != null) {
            problems.add(values.origin(Setting.ETCD_ENDPOINT) + ": etcd.endpoint: " + problem);
            return "";
        }
        return Endpoints.checked(text);
    }

    /** Whether the host stands for all addresses, or has a zone. */
    private static boolean isLocal(String endpoint) {
        return Endpoints.host(endpoint).matches("0\\.0\\.0\\.0|\\[::]|.*%.*");
    }
}
