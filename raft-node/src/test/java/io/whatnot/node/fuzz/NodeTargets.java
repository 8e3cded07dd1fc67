package io.whatnot.node.fuzz;

import io.whatnot.core.fuzz.FuzzTarget;
import io.whatnot.core.fuzz.FuzzTargets;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.access.AccessTargets;
import io.whatnot.node.config.ConfigException;
import io.whatnot.node.config.ConfigReader;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.members.fixed.RaftTargets;
import io.whatnot.node.net.OfferTargets;
import io.whatnot.node.port.http.HttpTargets;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What a node reads, and the endpoints that a client is given. */
public final class NodeTargets implements FuzzTargets {
    @Override
    public Map<String, FuzzTarget> targets() {
        Map<String, FuzzTarget> targets = new TreeMap<>();
        targets.put("certificate", AccessTargets::certificate);
        targets.put("cluster-token", AccessTargets::clusterToken);
        targets.put("tls-handshake", AccessTargets::handshake);
        targets.put("web-token", AccessTargets::webToken);
        targets.put("configuration", NodeTargets::configuration);
        targets.put("endpoint", NodeTargets::endpoint);
        targets.put("entries-offer", OfferTargets::offer);
        targets.put("http", HttpTargets::http);
        targets.put("raft-message", RaftTargets::message);
        targets.put("raft-stream", RaftTargets::stream);
        targets.put("raft-metadata", RaftTargets::metadata);
        return targets;
    }

    /** The bytes are a configuration file. Names of machines are not looked up: the network is said to be safe. */
    private static void configuration(byte[] input) throws IOException {
        Path file = Files.createTempFile("fuzz-configuration", ".yaml");
        try {
            Files.write(file, input);
            NodeConfig config;
            try {
                config = ConfigReader.read(List.of("--config=" + file, "--insecure=true"), Map.of());
            } catch (ConfigException refused) {
                require(!refused.problems().isEmpty(), "refused without a word");
                require(refused.problems().stream().noneMatch(String::isBlank), "a problem without a word");
                return;
            }
            require(again(config).equals(config), "read again from flags it is another: " + config);
        } catch (ConfigException refused) {
            throw new AssertionError("what the file said is refused as flags", refused);
        } finally {
            Files.delete(file);
        }
    }

    /** The same configuration, given by flags. */
    private static NodeConfig again(NodeConfig config) throws ConfigException {
        String nodes = config.nodes().stream()
                .map(node -> node.id() + "=" + node.client() + "/" + node.raft())
                .collect(Collectors.joining(","));
        List<String> flags = new ArrayList<>(security(config));
        flags.addAll(List.of(
                "--cluster=" + config.cluster(),
                "--node=" + config.node(),
                "--data=" + config.data(),
                "--listen.client=" + config.listenClient(),
                "--listen.raft=" + config.listenRaft(),
                "--nodes=" + nodes,
                "--insecure=true",
                "--connectionsMax=" + config.connectionsMax(),
                "--queueLog=" + config.queueLog(),
                "--raft.electionTimeoutMillis=" + config.electionTimeoutMillis(),
                "--raft.electionDelayMillisMax=" + config.electionDelayMillisMax(),
                "--raft.snapshotEntries=" + config.snapshotEntries(),
                "--raft.snapshotBytes=" + config.snapshotBytes(),
                "--raft.logBytesMax=" + config.logBytesMax(),
                "--raft.digestEntries=" + config.digestEntries()));
        NodeConfig.Etcd etcd = config.etcd();
        if (etcd != null) {
            flags.add("--listen.etcd=" + etcd.listen());
            flags.add("--etcd.endpoint=" + etcd.url().replaceFirst("https?://", ""));
            flags.add("--etcd.namespace=" + etcd.namespace());
        }
        return ConfigReader.read(flags, Map.of());
    }

    private static List<String> security(NodeConfig config) {
        List<String> flags = new ArrayList<>();
        NodeConfig.Tls tls = config.tls();
        if (tls != null) {
            flags.add("--tls.certificate=" + tls.certificate());
            flags.add("--tls.key=" + tls.key());
            flags.add("--tls.authorities=" + tls.authorities());
            flags.add("--tls.clients=" + (tls.clientsShow() ? "required" : "optional"));
        }
        NodeConfig.Access access = config.access();
        if (access != null) {
            flags.add("--access.administrators=" + String.join(",", access.administrators()));
            flags.add("--access.passwordFile=" + Objects.toString(access.passwordFile(), ""));
            flags.add("--access.auditLog=" + Objects.toString(access.auditLog(), ""));
            NodeConfig.Jwt jwt = access.jwt();
            if (jwt != null) {
                flags.add("--access.jwtKeys=" + jwt.keys());
                flags.add("--access.jwtIssuer=" + jwt.issuer());
                flags.add("--access.jwtAudience=" + jwt.audience());
            }
        }
        return flags;
    }

    /** What is taken for an endpoint is one for gRPC, too, which reads it as the authority of a URI. */
    private static void endpoint(byte[] input) {
        String text = new String(input, StandardCharsets.UTF_8);
        String usual;
        try {
            usual = Endpoints.checked(text);
        } catch (IllegalArgumentException refused) {
            require(!String.valueOf(refused.getMessage()).isBlank(), "refused without a word");
            return;
        }
        require(Endpoints.checked(usual).equals(usual), "the usual spelling has another one: " + usual);
        // As gRPC reads it, when it has undone the escapes.
        URI uri = URI.create("//" + usual.replace("%", "%25"));
        require(uri.getHost() != null, "no host for gRPC: " + text);
        require(uri.getPort() >= 1 && uri.getPort() <= 65_535, "no port for gRPC: " + text);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
