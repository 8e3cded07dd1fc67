package io.whatnot.node.config;

import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.config.NodeConfig.Member;
import io.whatnot.node.config.SettingValues.Raw;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds a configuration from file, environment and flags, and reports all its problems at once. Picocli would stop at the first, and every application with a node would get its jar. */
public final class ConfigReader {
    private static final Set<Setting> EMPTY_IS_WRONG = EnumSet.of(Setting.CLUSTER, Setting.NODE, Setting.DATA);

    /** The key of the secret. A server has only the variable: a flag would show it to every user of the machine. */
    private static final String SECRET = "tls.secret";

    private final Problems problems = new Problems();
    private final SettingValues values = new SettingValues(problems);
    private final List<YamlSettings.NodeEntry> nodeEntries = new ArrayList<>();
    /** A format string that explains how to set a missing setting. Its arguments are the name and the variable. */
    private final String howToSet;

    private final Function<NamedFiles, List<String>> checkFiles;

    private boolean fresh;
    private boolean isElastic;
    /** Not among the {@link #values}, which errors quote. */
    private @Nullable String secretText;

    private ConfigReader(String howToSet, Function<NamedFiles, List<String>> checkFiles) {
        this.checkFiles = checkFiles;
        this.howToSet = howToSet;
    }

    /** Turns each {@code --NAME VALUE} into {@code --NAME=VALUE}, unless the flag is one of the switches, or another flag follows. */
    public static List<String> joinValues(List<String> arguments, Set<String> switches) {
        List<String> joined = new ArrayList<>();
        for (String argument : arguments) {
            String last = joined.isEmpty() ? "" : joined.getLast();
            if (last.startsWith("--")
                    && !last.contains("=")
                    && !switches.contains(last)
                    && !argument.startsWith("--")) {
                joined.set(joined.size() - 1, last + "=" + argument);
            } else {
                joined.add(argument);
            }
        }
        return joined;
    }

    /**
     * Reads the configuration from the arguments and the environment.
     *
     * @param arguments {@code --config=FILE}, {@code --fresh}, {@code --join}, and {@code --NAME=VALUE} for every
     *     setting
     * @throws ConfigException if the configuration is invalid; lists all problems
     */
    public static NodeConfig read(List<String> arguments, Map<String, String> environment) throws ConfigException {
        return read(arguments, environment, files -> List.of());
    }

    /**
     * The same, and also checks the files that the configuration names.
     *
     * @param checkFiles returns their problems
     */
    public static NodeConfig read(
            List<String> arguments, Map<String, String> environment, Function<NamedFiles, List<String>> checkFiles)
            throws ConfigException {
        ConfigReader reader = new ConfigReader("Set it in the file, by --%s=... or by %s", checkFiles);
        if (!reader.readFile(arguments)) {
            throw reader.problems.exception(); // missing settings may be in the unreadable file
        }
        reader.readEnvironment(environment);
        reader.readFlags(arguments);
        if (!reader.values.text(Setting.TLS_CERTIFICATE).isEmpty()) {
            reader.secretText = null; // the variable is for the command line then
        }
        return reader.checked();
    }

    /**
     * The configuration of a node inside an application.
     *
     * @param settings keyed by their names in the file; {@code nodes} uses the flag syntax
     * @throws ConfigException if the configuration is invalid; lists all problems
     */
    public static NodeConfig read(Map<String, String> settings) throws ConfigException {
        return ofApplication(settings).checked();
    }

    /** The same for an elastic instance, whose errors show other ways out. */
    static NodeConfig readElastic(Map<String, String> settings) throws ConfigException {
        ConfigReader reader = ofApplication(settings);
        reader.isElastic = true;
        return reader.checked();
    }

    private static ConfigReader ofApplication(Map<String, String> settings) {
        ConfigReader reader = new ConfigReader("Call set(\"%s\", ...)", files -> List.of());
        settings.forEach((key, value) -> {
            if (key.equals(SECRET)) {
                reader.secretText = value;
            } else {
                reader.set(key, value, "setting " + key);
            }
        });
        return reader;
    }

    private NodeConfig checked() throws ConfigException {
        NodeConfig config = check();
        if (config == null || !problems.isEmpty()) {
            throw problems.exception();
        }
        return config;
    }

    /** Describes all settings, for the help text. */
    public static String describe() {
        StringBuilder text = new StringBuilder();
        for (Setting setting : Setting.values()) {
            Setting.Range range = setting.range();
            text.append(String.format(
                    "  --%s=...  (%s)%n      %s%s%s%n",
                    setting.key(),
                    setting.variable(),
                    setting.meaning(),
                    setting.isRequired()
                            ? " Required."
                            : setting.fallback().isEmpty() ? "" : " Default: " + setting.fallback() + ".",
                    range == null ? "" : " Write " + range.rule() + "."));
        }
        return text.toString();
    }

    // ---- sources

    private boolean readFile(List<String> arguments) {
        boolean readable = true;
        for (String argument : arguments) {
            if (argument.startsWith("--config=")) {
                Path file = Path.of(argument.substring("--config=".length()));
                readable &= YamlSettings.read(file, values, nodeEntries, problems);
            }
        }
        return readable;
    }

    private void readEnvironment(Map<String, String> environment) {
        secretText = environment.get(ClusterSecret.VARIABLE);
        for (Setting setting : Setting.values()) {
            String value = environment.get(setting.variable());
            if (value != null) {
                set(setting, new Raw(value, "environment variable " + setting.variable()));
            }
        }
    }

    private void readFlags(List<String> arguments) {
        for (String argument : arguments) {
            if (argument.equals("--fresh")) {
                fresh = true;
                continue;
            }
            if (argument.equals("--join")) {
                set(Setting.JOIN, new Raw("true", "flag --join"));
                continue;
            }
            int equals = argument.indexOf('=');
            if (argument.equals("--config")
                    || (argument.startsWith("--") && SettingNames.find(argument.substring(2)) != null)) {
                problems.add(
                        "flag " + argument + " has no value: write " + argument + " VALUE or " + argument + "=VALUE");
                continue;
            }
            if (!argument.startsWith("--") || equals < 0) {
                problems.add("argument \"" + argument + "\" is invalid: write --NAME=VALUE, --fresh or --join");
                continue;
            }
            String key = argument.substring(2, equals);
            if (key.equals("config")) {
                continue;
            }
            set(key, argument.substring(equals + 1), "flag --" + key);
        }
    }

    private void set(String key, String value, String origin) {
        Setting setting = SettingNames.find(key);
        if (setting == null) {
            problems.add(origin + " is unknown" + SettingNames.nearest(key));
        } else {
            set(setting, new Raw(value, origin));
        }
    }

    private void set(Setting setting, Raw raw) {
        values.set(setting, raw.text(), raw.origin());
        if (setting == Setting.NODES) {
            nodeEntries.clear();
            parseNodes(raw);
        }
    }

    private void parseNodes(Raw raw) {
        for (String entry : raw.text().split(",", -1)) {
            int equals = entry.indexOf('=');
            int slash = entry.indexOf('/', equals + 1);
            if (equals <= 0 || slash < 0) {
                problems.add(raw.origin() + ": \"" + entry + "\" is not a node; write id=client/raft, as in"
                        + " n1=10.0.0.1:7400/10.0.0.1:7401");
                continue;
            }
            nodeEntries.add(new YamlSettings.NodeEntry(
                    entry.substring(0, equals).strip(),
                    entry.substring(equals + 1, slash).strip(),
                    entry.substring(slash + 1).strip(),
                    raw.origin()));
        }
    }

    // ---- checks

    private @Nullable NodeConfig check() {
        for (Setting setting : Setting.values()) {
            if (setting.isRequired() && !values.isSet(setting)) {
                problems.add(setting.key() + " is not set: " + setting.meaning() + " "
                        + howToSet.formatted(setting.key(), setting.variable()));
            } else if (EMPTY_IS_WRONG.contains(setting) && values.text(setting).isEmpty()) {
                problems.add(values.origin(setting) + ": " + setting.key() + " is empty: " + setting.meaning()
                        + " Set a" + " value");
            }
        }
        String cluster = name(Setting.CLUSTER);
        String node = name(Setting.NODE);
        List<Member> nodes = checkNodes();
        Member self = nodes.stream()
                .filter(member -> member.id().equals(node))
                .findFirst()
                .orElse(null);
        if (self == null && !node.isEmpty() && !nodes.isEmpty()) {
            problems.add(values.origin(Setting.NODE) + ": node is \"" + node + "\", but nodes has only "
                    + nodes.stream().map(Member::id).toList() + "; use one of these names, or add the node there");
        }
        Raw client = endpoint(Setting.LISTEN_CLIENT, self == null ? "" : self.client(), node);
        Raw raft = endpoint(Setting.LISTEN_RAFT, self == null ? "" : self.raft(), node);
        boolean both = values.isSet(Setting.LISTEN_CLIENT) || values.isSet(Setting.LISTEN_RAFT);
        if (both && !client.text().isEmpty() && client.text().equals(raft.text())) {
            problems.add(raft.origin() + ": listen.client and listen.raft are both " + client.text()
                    + "; give each its own port");
        }
        Raw http = endpoint(Setting.LISTEN_HTTP, "", node);
        if (!http.text().isEmpty()
                && (http.text().equals(client.text()) || http.text().equals(raft.text()))) {
            problems.add(http.origin() + ": listen.http is " + http.text()
                    + ", but the node already listens there for clients or nodes; give it its own port");
        }
        Path data = values.path(Setting.DATA);
        SecuritySettings security = new SecuritySettings(values, problems);
        NodeConfig.Tls tls = security.tls();
        ClusterSecret secret = secretText == null ? null : security.secret(secretText, cluster, tls != null);
        NodeConfig.Access access = security.access(tls != null, secretText != null);
        Raw listenEtcd = endpoint(Setting.LISTEN_ETCD, "", node);
        NodeConfig.Etcd etcd = new EtcdSettings(values, problems)
                .read(
                        listenEtcd,
                        List.of(client.text(), raft.text(), http.text()),
                        self == null ? "" : self.client(),
                        tls != null);
        if (etcd != null && secretText != null) {
            problems.add(listenEtcd.origin() + ": listen.etcd is set, but etcd's clients can't use the secret ("
                    + ClusterSecret.VARIABLE + "). Use tls.certificate instead of the secret, or remove listen.etcd");
        }
        if (secretText == null && (tls == null || access == null)) {
            checkLoopback(client, raft, http, listenEtcd);
        }
        OptionalLong connectionsMax = values.number(Setting.CONNECTIONS_MAX);
        boolean queueLog = values.truth(Setting.QUEUE_LOG);
        OptionalLong electionTimeout = values.number(Setting.ELECTION_TIMEOUT);
        OptionalLong electionDelay = values.number(Setting.ELECTION_DELAY);
        OptionalLong snapshotEntries = values.number(Setting.SNAPSHOT_ENTRIES);
        HeapBudget heap = HeapBudget.own();
        OptionalLong snapshotBytes = values.numberOr(Setting.SNAPSHOT_BYTES, heap.snapshotBytes());
        OptionalLong logBytesMax =
                values.numberOr(Setting.LOG_BYTES_MAX, heap.logBytes(snapshotBytes.orElse(heap.snapshotBytes())));
        OptionalLong digestEntries = values.number(Setting.DIGEST_ENTRIES);
        OptionalLong autopilotDead = values.number(Setting.AUTOPILOT_DEAD);
        boolean join = values.truth(Setting.JOIN);
        NodeConfig.Gossip gossip = gossip(nodes);
        if (join && gossip != null) {
            problems.add(values.origin(Setting.JOIN)
                    + ": join is true, and gossip.seeds is set: with gossip the node joins the cluster"
                    + " automatically; remove join");
        } else if (join && nodes.size() == 1) {
            problems.add(values.origin(Setting.JOIN)
                    + ": join is true, but nodes lists only this node; add a member of the cluster to join");
        }
        if (!join && nodes.size() > NodeConfig.VOTERS_MAX) {
            problems.add("nodes lists " + nodes.size() + " nodes, which would all vote, but a cluster can have at most "
                    + NodeConfig.VOTERS_MAX + " voters; list three or five, and add the others as learners");
        }
        if (join && fresh) {
            problems.add(values.origin(Setting.JOIN)
                    + ": join is true, but --fresh creates a new cluster: a node can't do both;"
                    + " remove one of them");
        }
        if (!values.text(Setting.LOG).matches("memory|rocksdb|")) {
            problems.add(values.origin(Setting.LOG) + ": raft.log is \"" + values.text(Setting.LOG)
                    + "\"; write memory or rocksdb");
        }
        if (snapshotBytes.isPresent()
                && logBytesMax.isPresent()
                && logBytesMax.getAsLong() < 3 * snapshotBytes.getAsLong()) {
            problems.add(values.origin(Setting.LOG_BYTES_MAX) + ": raft.logBytesMax is " + logBytesMax.getAsLong()
                    + ", but must be at least three times raft.snapshotBytes, which is " + snapshotBytes.getAsLong()
                    + " ("
                    + values.origin(Setting.SNAPSHOT_BYTES)
                    + "), because the log contains the entries since the last but one"
                    + " snapshot; raise raft.logBytesMax or lower raft.snapshotBytes");
        }
        checkFiles
                .apply(new NamedFiles(cluster, NodeConfig.isAlone(nodes, gossip), data, fresh, tls, access))
                .forEach(problems::add);
        if (!problems.isEmpty() || data == null) {
            return null;
        }
        return new NodeConfig(
                cluster,
                node,
                data,
                client.text(),
                raft.text(),
                http.text().isEmpty() ? null : http.text(),
                nodes,
                tls,
                secret,
                access,
                (int) connectionsMax.orElseThrow(),
                queueLog,
                (int) electionTimeout.orElseThrow(),
                (int) electionDelay.orElseThrow(),
                snapshotEntries.orElseThrow(),
                snapshotBytes.orElseThrow(),
                logBytesMax.orElseThrow(),
                values.text(Setting.LOG).isEmpty()
                        ? etcd != null
                        : values.text(Setting.LOG).equals("rocksdb"),
                digestEntries.orElseThrow(),
                autopilotDead.orElseThrow() == 0 && gossip != null ? DEAD_MILLIS : autopilotDead.orElseThrow(),
                gossip,
                fresh,
                join,
                etcd);
    }

    private NodeConfig.@Nullable Gossip gossip(List<Member> nodes) {
        if (values.text(Setting.GOSSIP_SEEDS).isEmpty()) {
            return null;
        }
        List<String> seeds = new ArrayList<>();
        for (String seed : values.text(Setting.GOSSIP_SEEDS).split(",", -1)) {
            String problem = Endpoints.problem(seed.strip());
            if (problem != null) {
                problems.add(values.origin(Setting.GOSSIP_SEEDS) + ": gossip.seeds: " + problem);
            } else {
                seeds.add(Endpoints.checked(seed.strip()));
            }
        }
        if (nodes.size() > 1) {
            problems.add(values.origin(Setting.GOSSIP_SEEDS) + ": gossip.seeds is set, but nodes lists "
                    + nodes.stream().map(Member::id).toList()
                    + ": with gossip, nodes must list only this node. Remove the others from nodes, or remove"
                    + " gossip.seeds");
        }
        OptionalLong voters = values.number(Setting.GOSSIP_VOTERS);
        return voters.isEmpty() ? null : new NodeConfig.Gossip(seeds, (int) voters.getAsLong());
    }

    private List<Member> checkNodes() {
        List<Member> nodes = new ArrayList<>();
        Set<String> ids = new HashSet<>();
        Set<String> endpoints = new HashSet<>();
        for (YamlSettings.NodeEntry entry : nodeEntries) {
            if (problems.isFull()) {
                break;
            }
            if (!entry.id().matches(NAME)) {
                problems.add(entry.origin() + ": the node's id is \"" + entry.id() + "\"; " + NAME_RULE);
            }
            if (!ids.add(entry.id())) {
                problems.add(
                        entry.origin() + ": two nodes have the id \"" + entry.id() + "\"; give each node its own id");
            }
            String client = shared(entry, entry.client(), endpoints);
            String raft = shared(entry, entry.raft(), endpoints);
            nodes.add(new Member(entry.id(), client, raft));
        }
        return nodes;
    }

    /** Validates and normalizes an endpoint that is advertised to all nodes and clients. */
    private String shared(YamlSettings.NodeEntry entry, String text, Set<String> taken) {
        String problem = Endpoints.problem(text);
        if (problem == null && text.contains("%")) {
            problem = "\"" + text + "\" has a zone, which is valid only on this machine; use an address without a zone,"
                    + " or a host name";
        }
        if (problem != null) {
            problems.add(entry.origin() + ": node " + entry.id() + ": " + problem);
            return text;
        }
        String endpoint = Endpoints.checked(text);
        if (!taken.add(endpoint)) {
            problems.add(entry.origin() + ": node " + entry.id() + ": " + endpoint
                    + " is already used by another endpoint under nodes; give each its own port");
        }
        return endpoint;
    }

    /** Long enough for a rolling replacement of an application's instances. */
    private static final long DEAD_MILLIS = 600_000;

    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,62}";
    private static final String NAME_RULE =
            "a name has 1 to 63 characters of A-Z a-z 0-9 . _ - and starts with a letter or digit";

    private String name(Setting setting) {
        String text = values.text(setting);
        if (!text.isEmpty() && !text.matches(NAME)) {
            problems.add(values.origin(setting) + ": " + setting.key() + " is \"" + text + "\"; " + NAME_RULE);
        }
        return text;
    }

    /** The value of the setting or, if it is not set, this node's endpoint under "nodes". */
    private Raw endpoint(Setting setting, String fallback, String node) {
        String text = values.text(setting);
        if (text.isEmpty()) {
            String origin = nodeEntries.stream()
                    .filter(entry -> entry.id().equals(node))
                    .map(YamlSettings.NodeEntry::origin)
                    .findFirst()
                    .orElse("by default");
            return new Raw(fallback, origin);
        }
        String problem = Endpoints.problem(text);
        if (problem != null) {
            problems.add(values.origin(setting) + ": " + setting.key() + ": " + problem);
            return new Raw(text, values.origin(setting));
        }
        return new Raw(Endpoints.checked(text), values.origin(setting));
    }

    /** A node that lacks TLS or access control may listen only on loopback, unless {@code insecure} is set. */
    private void checkLoopback(Raw... endpoints) {
        boolean insecure = values.truth(Setting.INSECURE);
        for (Raw raw : endpoints) {
            String endpoint = raw.text();
            if (!insecure && !endpoint.isEmpty() && Endpoints.isOne(endpoint) && !Endpoints.isLoopback(endpoint)) {
                if (isElastic) {
                    problems.add("other machines can connect to " + endpoint + ", but this instance has no secret."
                            + " Run \"whatnot secret " + values.text(Setting.CLUSTER) + "\" once, and put its output"
                            + " into the variable WHATNOT_SECRET of all instances. If your network is closed to"
                            + " strangers, you can instead set WHATNOT_INSECURE=true, or call"
                            + " withNodeSetting(\"insecure\", \"true\") on the builder");
                    return;
                }
                if (!values.text(Setting.TLS_CERTIFICATE).isEmpty()) {
                    problems.add(raw.origin() + ": other machines can connect to " + endpoint
                            + ", but the node does not have both TLS and access control. Also set access.administrators, or replace"
                            + " the settings below tls by the variable WHATNOT_SECRET (docs/servers/security.md)");
                    return;
                }
                problems.add(raw.origin() + ": other machines can connect to " + endpoint
                        + ", but the node has neither a secret nor both TLS and access control. Put the output of \"whatnot secret "
                        + values.text(Setting.CLUSTER)
                        + "\" into the variable WHATNOT_SECRET of all nodes and clients, or set"
                        + " tls.certificate and access.administrators (docs/servers/security.md), or use 127.0.0.1 or [::1], or set"
                        + " insecure to true if your network is closed to strangers");
                return;
            }
        }
    }
}
