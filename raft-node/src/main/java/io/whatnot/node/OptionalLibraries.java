package io.whatnot.node;

import io.whatnot.core.wire.Relocation;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.port.EtcdApi;
import java.util.List;
import java.util.function.Predicate;

/** The libraries that only some settings need. The artifacts whatnot-all and whatnot-embedded leave them out. */
final class OptionalLibraries {
    private record Need(String setting, Predicate<NodeConfig> isSet, String library, String someClass) {}

    private static final List<Need> NEEDS = List.of(
            new Need("raft.log: rocksdb", NodeConfig::logOnDisk, "RocksDB", "org.rocksdb.RocksDB"),
            new Need(
                    "gossip.seeds",
                    config -> config.gossip() != null,
                    "scalecube-cluster",
                    "io.scalecube.cluster.ClusterImpl"),
            new Need(
                    "listen.http",
                    config -> config.listenHttp() != null,
                    "Micrometer for Prometheus",
                    "io.micrometer.prometheusmetrics.PrometheusMeterRegistry"),
            new Need(
                    "listen.http",
                    config -> config.listenHttp() != null,
                    "Jackson 3",
                    "tools.jackson.core.JsonGenerator"),
            new Need(
                    "listen.http",
                    config -> config.listenHttp() != null,
                    "protobuf-java-util",
                    "com.google.protobuf.util.JsonFormat"),
            new Need(
                    "listen.http",
                    config -> config.listenHttp() != null,
                    "Guava",
                    "com.google.common.net.InternetDomainName"),
            new Need(
                    "access.auditLog",
                    config -> config.access() != null && config.access().auditLog() != null,
                    "Jackson 3",
                    "tools.jackson.core.JsonGenerator"),
            new Need(
                    "access.jwtKeys",
                    config -> config.access() != null && config.access().jwt() != null,
                    "Nimbus JOSE",
                    "com.nimbusds.jwt.JWTClaimsSet"));

    private OptionalLibraries() {}

    /**
     * Loads no class of the libraries.
     *
     * @throws IllegalArgumentException if a setting needs a library that the loader does not have
     */
    static void require(NodeConfig config, ClassLoader loader) {
        if (config.etcd() != null) {
            EtcdApi.load(loader);
        }
        List<String> missing = NEEDS.stream()
                .filter(need -> need.isSet.test(config))
                .filter(need -> loader.getResource(need.someClass.replace('.', '/') + ".class") == null)
                .map(need -> "the setting " + need.setting + " needs " + need.library)
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException("a library is not on the class path: " + String.join("; ", missing)
                    + (Relocation.isActive()
                            ? ". Replace whatnot-all by the separate artifacts and"
                            : ". Add the dependency")
                    + " io.whatnot:whatnot-raft-node, which has all libraries, or remove the setting");
        }
    }

    /** The jar whatnot-all always has the adapter for OpenTelemetry. */
    static boolean allowTracing(ClassLoader loader) {
        return !Relocation.isActive() || loader.getResource("io/opentelemetry/api/GlobalOpenTelemetry.class") != null;
    }
}
