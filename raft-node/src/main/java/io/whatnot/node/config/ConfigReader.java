package io.whatnot.node.config;

import io.whatnot.core.engine.HeapBudget;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.config.NodeConfig.Member;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Builds a configuration from file, environment and flags, and reports all its problems at once. */
public final class ConfigReader {
    /**
     * A value and where it was set.
     *
     * @param text the value
     * @param origin for error messages: file and line, variable, or flag
     */
    record Raw(String text, String origin) {}

    private static final Set<Setting> EMPTY_IS_WRONG = EnumSet.of(Setting.CLUSTER, Setting.NODE, Setting.DATA);

    private final List<String> problems = new ArrayList<>();
    private final Map<Setting, Raw> values = new EnumMap<>(Setting.class);
    private final List<YamlSettings.NodeEntry> nodeEntries = new ArrayList<>();
    /** A format string that explains how to set a missing setting. Its arguments are the name and the variable. */
    private final String howToSet;

    private boolean fresh;

    private ConfigReader(String howToSet) {
        this.howToSet = howToSet;
    }

    /**
     * Reads the configuration from the arguments and the environment.
     *
     * @param arguments {@code --config=FILE}, {@code --fresh}, {@code --join}, and {@code --NAME=VALUE} for every
     *     setting
     * @throws ConfigException if the configuration is invalid; lists all problems
     */
    public static NodeConfig read(List<String> arguments, Map<String, String> environment) throws ConfigException {
        ConfigReader reader = new ConfigReader("Set it in the file, by --%s=... or by %s");
        if (!reader.readFile(arguments)) {
            throw new ConfigException(reader.problems); // missing settings may be in the unreadable file
        }
        reader.readEnvironment(environment);
        reader.readFlags(arguments);
        return reader.checked();
    }

    /**
     * The configuration of a node inside an application.
     *
     * @param settings keyed by their names in the file; {@code nodes} uses the flag syntax
     * @throws ConfigException if the configuration is invalid; lists all problems
     */
    public static NodeConfig read(Map<String, String> settings) throws ConfigException {
        ConfigReader reader = new ConfigReader("Call set(\"%s\", ...)");
        settings.forEach((key, value) -> reader.set(key, value, "setting " + key));
        return reader.checked();
    }

    private NodeConfig checked() throws ConfigException {
        NodeConfig config = check();
        if (config == null || !problems.isEmpty()) {
            throw new ConfigException(problems);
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
        Setting setting = find(key);
        if (setting == null) {
            problems.add(origin + " is unknown" + nearest(key));
        } else {
            set(setting, new Raw(value, origin));
        }
    }

    private void set(Setting setting, Raw raw) {
        values.put(setting, raw);
        if (setting == Setting.NODES) {
            nodeEntries.clear();
            parseNodes(raw);
        }
    }

    private void parseNodes(Raw raw) {
        for (String entry : raw.text.split(",", -1)) {
            int equals = entry.indexOf('=');
            int slash = entry.indexOf('/', equals + 1);
            if (equals <= 0 || slash < 0) {
                problems.add(raw.origin + ": \"" + entry + "\" is not a node; write id=client/raft, as in"
                        + " n1=10.0.0.1:7400/10.0.0.1:7401");
                continue;
            }
            nodeEntries.add(new YamlSettings.NodeEntry(
                    entry.substring(0, equals),
                    entry.substring(equals + 1, slash),
                    entry.substring(slash + 1),
                    raw.origin));
        }
    }

    static @Nullable Setting find(String key) {
        return Arrays.stream(Setting.values())
                .filter(setting -> setting.key().equals(key))
                .findFirst()
                .orElse(null);
    }

    /** Whether there are settings below a name. */
    static boolean isSection(String key) {
        return Arrays.stream(Setting.values()).anyMatch(setting -> setting.key().startsWith(key + "."));
    }

    /** Suggests the setting most similar to an unknown name. On a tie, prefers the closest length. */
    static String nearest(String key) {
        return Arrays.stream(Setting.values())
                .map(Setting::key)
                .min(Comparator.<String>comparingInt(known -> distance(known, key))
                        .thenComparingInt(known -> Math.abs(known.length() - key.length())))
                .filter(known -> distance(known, key) <= 1 + key.length() / 3)
                .map(known -> "; did you mean " + known + "?")
                .orElse("; the settings are "
                        + String.join(
                                ", ",
                                Arrays.stream(Setting.values())
                                        .map(Setting::key)
                                        .toList()));
    }

    /** How many letters have to be added, left out, replaced, or swapped with the next one; ignores case. */
    private static int distance(String known, String key) {
        String a = known.toLowerCase(Locale.ROOT);
        String b = key.toLowerCase(Locale.ROOT);
        int[] beforeLast = new int[b.length() + 1];
        int[] last = IntStream.rangeClosed(0, b.length()).toArray();
        for (int i = 1; i <= a.length(); i++) {
            int[] row = new int[b.length() + 1];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = last[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(replaced, Math.min(last[j], row[j - 1]) + 1);
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    row[j] = Math.min(row[j], beforeLast[j - 2] + 1);
                }
            }
            beforeLast = last;
            last = row;
        }
        return last[b.length()];
    }

    // ---- checks

    private @Nullable NodeConfig check() {
        for (Setting setting : Setting.values()) {
            if (setting.isRequired() && !values.containsKey(setting)) {
                problems.add(setting.key() + " is not set: " + setting.meaning() + " "
                        + howToSet.formatted(setting.key(), setting.variable()));
            } else if (EMPTY_IS_WRONG.contains(setting) && text(setting).isEmpty()) {
                problems.add(origin(setting) + ": " + setting.key() + " is empty: " + setting.meaning() + " Set a"
                        + " value");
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
            problems.add(origin(Setting.NODE) + ": node is \"" + node + "\", but nodes has only "
                    + nodes.stream().map(Member::id).toList() + "; use one of these names, or add the node there");
        }
        Raw client = endpoint(Setting.LISTEN_CLIENT, self == null ? "" : self.client(), node);
        Raw raft = endpoint(Setting.LISTEN_RAFT, self == null ? "" : self.raft(), node);
        boolean both = values.containsKey(Setting.LISTEN_CLIENT) || values.containsKey(Setting.LISTEN_RAFT);
        if (both && !client.text.isEmpty() && client.text.equals(raft.text)) {
            problems.add(raft.origin + ": listen.client and listen.raft are both " + client.text
                    + "; give each its own port");
        }
        Raw http = endpoint(Setting.LISTEN_HTTP, "", node);
        if (!http.text.isEmpty() && (http.text.equals(client.text) || http.text.equals(raft.text))) {
            problems.add(http.origin + ": listen.http is " + http.text
                    + ", but the node already listens there for clients or nodes; give it its own port");
        }
        Path data = path(Setting.DATA);
        NodeConfig.Tls tls = tls();
        NodeConfig.Access access = access(tls != null);
        if (tls == null || access == null) {
            checkLoopback(client, raft, http);
        }
        OptionalLong connectionsMax = number(Setting.CONNECTIONS_MAX);
        boolean queueLog = truth(Setting.QUEUE_LOG);
        OptionalLong electionTimeout = number(Setting.ELECTION_TIMEOUT);
        OptionalLong electionDelay = number(Setting.ELECTION_DELAY);
        OptionalLong snapshotEntries = number(Setting.SNAPSHOT_ENTRIES);
        HeapBudget heap = HeapBudget.own();
        OptionalLong snapshotBytes = numberOr(Setting.SNAPSHOT_BYTES, heap.snapshotBytes());
        OptionalLong logBytesMax =
                numberOr(Setting.LOG_BYTES_MAX, heap.logBytes(snapshotBytes.orElse(heap.snapshotBytes())));
        OptionalLong digestEntries = number(Setting.DIGEST_ENTRIES);
        OptionalLong autopilotDead = number(Setting.AUTOPILOT_DEAD);
        boolean join = truth(Setting.JOIN);
        NodeConfig.Gossip gossip = gossip(nodes);
        if (join && gossip != null) {
            problems.add(origin(Setting.JOIN)
                    + ": join is true, and gossip.seeds is set: with gossip the node joins the cluster"
                    + " automatically; remove join");
        } else if (join && nodes.size() == 1) {
            problems.add(origin(Setting.JOIN)
                    + ": join is true, but nodes lists only this node; add a member of the cluster to join");
        }
        if (join && fresh) {
            problems.add(
                    origin(Setting.JOIN) + ": join is true, but --fresh creates a new cluster: a node can't do both;"
                            + " remove one of them");
        }
        if (!text(Setting.LOG).matches("memory|rocksdb")) {
            problems.add(origin(Setting.LOG) + ": raft.log is \"" + text(Setting.LOG) + "\"; write memory or rocksdb");
        }
        if (snapshotBytes.isPresent()
                && logBytesMax.isPresent()
                && logBytesMax.getAsLong() < 3 * snapshotBytes.getAsLong()) {
            problems.add(origin(Setting.LOG_BYTES_MAX) + ": raft.logBytesMax is " + logBytesMax.getAsLong()
                    + ", but must be at least three times raft.snapshotBytes, which is " + snapshotBytes.getAsLong()
                    + " ("
                    + origin(Setting.SNAPSHOT_BYTES) + "), because the log contains the entries since the last but one"
                    + " snapshot; raise raft.logBytesMax or lower raft.snapshotBytes");
        }
        if (!problems.isEmpty() || data == null) {
            return null;
        }
        return new NodeConfig(
                cluster,
                node,
                data,
                client.text,
                raft.text,
                http.text.isEmpty() ? null : http.text,
                nodes,
                tls,
                access,
                (int) connectionsMax.orElseThrow(),
                queueLog,
                (int) electionTimeout.orElseThrow(),
                (int) electionDelay.orElseThrow(),
                snapshotEntries.orElseThrow(),
                snapshotBytes.orElseThrow(),
                logBytesMax.orElseThrow(),
                text(Setting.LOG).equals("rocksdb"),
                digestEntries.orElseThrow(),
                autopilotDead.orElseThrow() == 0 && gossip != null ? DEAD_MILLIS : autopilotDead.orElseThrow(),
                gossip,
                fresh,
                join);
    }

    private NodeConfig.@Nullable Gossip gossip(List<Member> nodes) {
        if (text(Setting.GOSSIP_SEEDS).isEmpty()) {
            return null;
        }
        List<String> seeds = new ArrayList<>();
        for (String seed : text(Setting.GOSSIP_SEEDS).split(",", -1)) {
            String problem = Endpoints.problem(seed.strip());
            if (problem != null) {
                problems.add(origin(Setting.GOSSIP_SEEDS) + ": gossip.seeds: " + problem);
            } else {
                seeds.add(Endpoints.checked(seed.strip()));
            }
        }
        if (nodes.size() > 1) {
            problems.add(origin(Setting.GOSSIP_SEEDS) + ": gossip.seeds is set, but nodes lists "
                    + nodes.stream().map(Member::id).toList()
                    + ": with gossip, nodes must list only this node. Remove the others from nodes, or remove"
                    + " gossip.seeds");
        }
        OptionalLong voters = number(Setting.GOSSIP_VOTERS);
        return voters.isEmpty() ? null : new NodeConfig.Gossip(seeds, (int) voters.getAsLong());
    }

    private List<Member> checkNodes() {
        List<Member> nodes = new ArrayList<>();
        Set<String> ids = new HashSet<>();
        Set<String> endpoints = new HashSet<>();
        for (YamlSettings.NodeEntry entry : nodeEntries) {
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

    private static final int USER_NAME_MAX = 128;
    /** Long enough for a rolling replacement of an application's instances. */
    private static final long DEAD_MILLIS = 600_000;

    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,62}";
    private static final String NAME_RULE =
            "a name has 1 to 63 characters of A-Z a-z 0-9 . _ - and starts with a letter or digit";

    private String name(Setting setting) {
        String text = text(setting);
        if (!text.isEmpty() && !text.matches(NAME)) {
            problems.add(origin(setting) + ": " + setting.key() + " is \"" + text + "\"; " + NAME_RULE);
        }
        return text;
    }

    /** The value of the setting or, if it is not set, this node's endpoint under "nodes". */
    private Raw endpoint(Setting setting, String fallback, String node) {
        String text = text(setting);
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
            problems.add(origin(setting) + ": " + setting.key() + ": " + problem);
            return new Raw(text, origin(setting));
        }
        return new Raw(Endpoints.checked(text), origin(setting));
    }

    /** A node that lacks TLS or access control may listen only on loopback, unless {@code insecure} is set. */
    private void checkLoopback(Raw... endpoints) {
        boolean insecure = truth(Setting.INSECURE);
        for (Raw raw : endpoints) {
            String endpoint = raw.text;
            if (!insecure && !endpoint.isEmpty() && Endpoints.isOne(endpoint) && !Endpoints.isLoopback(endpoint)) {
                problems.add(raw.origin + ": other machines can connect to " + endpoint
                        + ", but the node does not have both TLS and access control. Set tls.certificate and"
                        + " access.administrators (docs/security.md), or use 127.0.0.1 or [::1], or set insecure to true if"
                        + " your network is closed to strangers");
            }
        }
    }

    /** All three files, or none. */
    private NodeConfig.@Nullable Tls tls() {
        List<Setting> files = List.of(Setting.TLS_CERTIFICATE, Setting.TLS_KEY, Setting.TLS_AUTHORITIES);
        List<Setting> missing =
                files.stream().filter(file -> text(file).isEmpty()).toList();
        if (!text(Setting.TLS_CLIENTS).matches("optional|required")) {
            problems.add(origin(Setting.TLS_CLIENTS) + ": tls.clients is \"" + text(Setting.TLS_CLIENTS)
                    + "\"; write optional or required");
        }
        if (missing.size() == files.size()) {
            if (text(Setting.TLS_CLIENTS).equals("required")) {
                problems.add(origin(Setting.TLS_CLIENTS)
                        + ": tls.clients is required, but tls.certificate, tls.key and tls.authorities are not set;"
                        + " set them");
            }
            return null;
        }
        for (Setting file : missing) {
            problems.add(file.key() + " is not set, but another file for TLS is: " + file.meaning()
                    + " Set all three files, or none");
        }
        Path certificate = path(Setting.TLS_CERTIFICATE);
        Path key = path(Setting.TLS_KEY);
        Path authorities = path(Setting.TLS_AUTHORITIES);
        if (certificate == null || key == null || authorities == null) {
            return null;
        }
        return new NodeConfig.Tls(
                certificate, key, authorities, text(Setting.TLS_CLIENTS).equals("required"));
    }

    private NodeConfig.@Nullable Access access(boolean hasTls) {
        List<String> administrators = Arrays.stream(text(Setting.ADMINISTRATORS).split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
        NodeConfig.Jwt jwt = jwt();
        if (administrators.isEmpty()) {
            for (Setting other : List.of(Setting.PASSWORD_FILE, Setting.JWT_KEYS, Setting.AUDIT_LOG)) {
                if (!text(other).isEmpty()) {
                    problems.add(origin(other) + ": " + other.key()
                            + " is set, but access control is disabled: also set " + Setting.ADMINISTRATORS.key()
                            + " to the first administrators");
                }
            }
            return null;
        }
        for (String name : administrators) {
            if (name.length() > USER_NAME_MAX) {
                problems.add(origin(Setting.ADMINISTRATORS) + ": the user \"" + name + "\" has " + name.length()
                        + " characters; a name has at most " + USER_NAME_MAX);
            }
        }
        if (!hasTls) {
            problems.add(origin(Setting.ADMINISTRATORS)
                    + ": access.administrators is set, but tls.certificate is not: without TLS, others could"
                    + " read passwords and"
                    + " tokens on the network; see docs/security.md");
        }
        return new NodeConfig.Access(administrators, path(Setting.PASSWORD_FILE), jwt, path(Setting.AUDIT_LOG));
    }

    /** All three settings, or none. */
    private NodeConfig.@Nullable Jwt jwt() {
        List<Setting> all = List.of(Setting.JWT_KEYS, Setting.JWT_ISSUER, Setting.JWT_AUDIENCE);
        List<Setting> missing =
                all.stream().filter(setting -> text(setting).isEmpty()).toList();
        Path keys = path(Setting.JWT_KEYS);
        if (missing.size() == all.size()) {
            return null;
        }
        for (Setting setting : missing) {
            problems.add(setting.key() + " is not set, but another setting for JSON Web Tokens is: " + setting.meaning()
                    + " Set all three, or none");
        }
        return keys == null ? null : new NodeConfig.Jwt(keys, text(Setting.JWT_ISSUER), text(Setting.JWT_AUDIENCE));
    }

    private boolean truth(Setting setting) {
        String text = text(setting);
        if (!text.matches("true|false")) {
            problems.add(origin(setting) + ": " + setting.key() + " is \"" + text + "\"; write true or false");
        }
        return text.equals("true");
    }

    private @Nullable Path path(Setting setting) {
        try {
            return text(setting).isEmpty() ? null : Path.of(text(setting));
        } catch (InvalidPathException e) {
            problems.add(origin(setting) + ": " + setting.key() + " is not a path: " + e.getMessage());
            return null;
        }
    }

    /** The value of the setting, or {@code byHeap} if the value is 0. */
    private OptionalLong numberOr(Setting setting, long byHeap) {
        return text(setting).equals("0") ? OptionalLong.of(byHeap) : number(setting);
    }

    private OptionalLong number(Setting setting) {
        Setting.Range range = Objects.requireNonNull(setting.range());
        OptionalLong number = range.parse(text(setting));
        if (number.isEmpty()) {
            problems.add(
                    origin(setting) + ": " + setting.key() + " is \"" + text(setting) + "\"; write " + range.rule());
        }
        return number;
    }

    private String text(Setting setting) {
        Raw raw = values.get(setting);
        return raw != null ? raw.text : setting.fallback();
    }

    private String origin(Setting setting) {
        Raw raw = values.get(setting);
        return raw == null ? "by default" : raw.origin;
    }
}
