package io.whatnot.node.config;

import io.whatnot.core.wire.Endpoints;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the settings of an elastic instance: those of a node, but with its own endpoint instead of a list of nodes. */
public final class InstanceSettings {
    private static final String ENDPOINT = "endpoint";
    private static final String LEAVE = "leaveMillis";
    private static final Setting.Range LEAVE_RANGE = new Setting.Range(500, 86_400_000, Setting.Unit.MILLIS);
    private static final int PORT_MAX = 65_535;

    /** Only the checks of the configuration see this name. Each seat has its own. */
    private static final String NAME = "instance";

    private static final List<Setting> OF_OTHER_NODES = List.of(
            Setting.NODE,
            Setting.NODES,
            Setting.JOIN,
            Setting.GOSSIP_SEEDS,
            Setting.GOSSIP_VOTERS,
            Setting.AUTOPILOT_DEAD);

    private InstanceSettings() {}

    /** The time for leaving, in settings that {@link #read} has accepted; 0 if they name none. */
    public static long leaveMillis(Map<String, String> settings) {
        return LEAVE_RANGE.parse(settings.getOrDefault(LEAVE, "").strip()).orElse(0);
    }

    /**
     * Returns the configuration for each of the instance's seats.
     *
     * @param folder the instance's own
     * @throws ConfigException if a setting is invalid, or is not for an elastic instance
     */
    public static NodeConfig read(Map<String, String> settings, Path folder) throws ConfigException {
        Map<String, String> ofNode = new LinkedHashMap<>(settings);
        String given = Objects.requireNonNullElse(ofNode.remove(ENDPOINT), "").strip();
        String peerPort = ofNode.remove("peerPort");
        List<String> problems = new ArrayList<>();
        String wrong = problemOf(given);
        if (wrong != null) {
            problems.add("this instance's address is invalid: " + wrong
                    + ". Set WHATNOT_ADDRESS to host:port, where the other instances can reach it");
        }
        String leave = ofNode.remove(LEAVE);
        if (leave != null && leaveMillis(settings) == 0) {
            problems.add("setting " + LEAVE + " is \"" + leave + "\"; write " + LEAVE_RANGE.rule());
        }
        settings.keySet().stream()
                .filter(name -> name.toLowerCase(Locale.ROOT).startsWith("leav") && !name.equals(LEAVE))
                .forEach(name -> problems.add("setting " + name + " is unknown; did you mean " + LEAVE + "?"));
        for (Setting setting : OF_OTHER_NODES) {
            if (settings.containsKey(setting.key())) {
                problems.add("setting " + setting.key()
                        + " is not for an elastic cluster, which finds and names its members itself; remove it");
            }
        }
        if (!settings.getOrDefault(Setting.LOG.key(), "memory").strip().equals("memory")) {
            problems.add(
                    "setting raft.log is \"" + settings.get(Setting.LOG.key())
                            + "\", but an elastic instance keeps its log in memory; remove it, or use withRaft for nodes with disks");
        }
        if (!settings.getOrDefault(Setting.LISTEN_ETCD.key(), "").isBlank()) {
            problems.add("setting listen.etcd is not for an elastic cluster, whose members come and go, and whose"
                    + " revisions are too large for some of etcd's clients; remove it, or use withRaft");
        }
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        String endpoint = Endpoints.checked(given);
        ofNode.put(Setting.NODE.key(), NAME);
        ofNode.put(
                Setting.NODES.key(),
                NAME + "=" + endpoint + "/" + Endpoints.host(endpoint) + ":"
                        + Objects.requireNonNullElse(peerPort, Integer.toString(Endpoints.port(endpoint) + 1)));
        ofNode.put(Setting.DATA.key(), folder.toString());
        ofNode.put(Setting.LOG.key(), "memory");
        return ConfigReader.readElastic(ofNode);
    }

    private static @Nullable String problemOf(String endpoint) {
        String problem = Endpoints.problem(endpoint);
        if (problem != null) {
            return problem;
        }
        if (Endpoints.port(endpoint) == PORT_MAX) {
            return "\"" + endpoint + "\" has the last port, but an instance needs the next one too";
        }
        return Endpoints.host(Endpoints.checked(endpoint)).matches("0\\.0\\.0\\.0|\\[[0:]+]")
                ? "\"" + endpoint + "\" stands for all addresses of this machine, so nobody can connect to it"
                : null;
    }
}
