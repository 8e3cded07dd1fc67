package io.whatnot.node.config;

import io.whatnot.core.input.Durations;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * All settings. A setting's name is its path in the YAML file. The flag is {@code --} plus the name. The environment
 * variable is {@code WHATNOT_} plus the name in capitals with underscores. A flag overrides the environment, and the
 * environment overrides the file.
 */
enum Setting {
    CLUSTER("cluster", "whatnot", "The name of the cluster. A node refuses clients and nodes of other clusters."),
    NODE("node", null, "The name of this node: one of the ids under nodes."),
    DATA("data", null, "The data folder of this node. It must survive restarts."),
    LISTEN_CLIENT(
            "listen.client",
            "",
            "The address at which this node listens for clients, host:port. Default: the client"
                    + " endpoint under nodes."),
    LISTEN_RAFT(
            "listen.raft",
            "",
            "The address at which this node listens for other nodes, host:port. Default: the raft"
                    + " endpoint under nodes."),
    LISTEN_HTTP(
            "listen.http",
            "",
            "The address for health checks, metrics and the console, host:port. Default: no HTTP port."),
    LISTEN_ETCD(
            "listen.etcd", "", "The address for etcd's clients, by gRPC and JSON, host:port. Default: no such port."),
    NODES(
            "nodes",
            null,
            "The nodes that form the cluster at its first start: id, client and raft (host:port"
                    + " each). In a flag or variable: id=client/raft,id=client/raft,..."),
    INSECURE(
            "insecure",
            "false",
            "Allows the node to accept connections from other machines without TLS and access control."),
    TLS_CERTIFICATE("tls.certificate", "", "A PEM file with this node's certificate. Enables TLS for all connections."),
    TLS_KEY("tls.key", "", "A PEM file with the private key of this certificate, without a password."),
    TLS_AUTHORITIES(
            "tls.authorities", "", "A PEM file with the certificates of the authorities for nodes and clients."),
    TLS_CLIENTS(
            "tls.clients",
            "optional",
            "Whether clients need a certificate of these authorities: optional or required."),
    ADMINISTRATORS(
            "access.administrators",
            "",
            "The first administrators, separated by commas. Enables access control: unknown users"
                    + " have no access. Needs TLS. The same on all nodes."),
    PASSWORD_FILE(
            "access.passwordFile",
            "",
            "A file with the first password of these administrators in its first line. Not needed if"
                    + " they have certificates."),
    JWT_KEYS(
            "access.jwtKeys",
            "",
            "A file with the public keys (JWK set) of your issuer of JSON Web Tokens. The node reads"
                    + " it again when it changes."),
    JWT_ISSUER("access.jwtIssuer", "", "The issuer of the tokens: their claim iss."),
    JWT_AUDIENCE("access.jwtAudience", "", "The audience of the tokens: their claim aud."),
    AUDIT_LOG(
            "access.auditLog",
            "",
            "The file for the audit log, in JSON lines. FILE.0 is the newest of ten files of up to 64 MiB."),
    ETCD_ENDPOINT(
            "etcd.endpoint",
            "",
            "Where etcd's clients reach this node, host:port. Default: listen.etcd; if that stands for all"
                    + " addresses, with the host of the client endpoint under nodes."),
    ETCD_NAMESPACE("etcd.namespace", "etcd", "The namespace for the keys of etcd's clients. The same on all nodes."),
    CONNECTIONS_MAX(
            "connectionsMax",
            "10000",
            "The maximum number of client connections. The node refuses further ones.",
            10,
            1_000_000,
            Unit.CONNECTIONS),
    QUEUE_LOG("queueLog", "false", "Logs every step of every queue of locks and claims, by the logger whatnot.queue."),
    ELECTION_TIMEOUT(
            "raft.electionTimeoutMillis",
            "1000",
            "If a node does not hear from its leader for this time, it starts an election. The same on all nodes.",
            50,
            60_000,
            Unit.MILLIS),
    ELECTION_DELAY(
            "raft.electionDelayMillisMax",
            "1000",
            "The maximum random delay before an election, so that nodes rarely ask for votes at the same time.",
            1,
            60_000,
            Unit.MILLIS),
    LOG(
            "raft.log",
            "",
            "Where the log and snapshots are: memory, or rocksdb for the disk. On disk, the data"
                    + " survives a stop of all nodes. Default: rocksdb with listen.etcd, and otherwise memory."),
    SNAPSHOT_ENTRIES(
            "raft.snapshotEntries",
            "100000",
            "The node writes a snapshot after this number of entries.",
            100,
            Integer.MAX_VALUE,
            Unit.ENTRIES),
    SNAPSHOT_BYTES(
            "raft.snapshotBytes",
            "0",
            "The node also writes a snapshot after about this size of entries. 0 means 1/32 of the heap, at most 256 MiB.",
            1 << 16,
            1L << 40,
            Unit.BYTES),
    LOG_BYTES_MAX(
            "raft.logBytesMax",
            "0",
            "The approximate maximum size of the log. Above it, the leader accepts only requests that"
                    + " free resources or keep sessions alive. At least three times raft.snapshotBytes. 0 means"
                    + " 1/8 of the heap, at most 1 GiB.",
            1 << 20,
            1L << 40,
            Unit.BYTES),
    DIGEST_ENTRIES(
            "raft.digestEntries",
            "100000",
            "The nodes compare their states after this number of entries. A node that differs from"
                    + " the majority stops. The same on all nodes.",
            100,
            Integer.MAX_VALUE,
            Unit.ENTRIES),
    JOIN(
            "join",
            "false",
            "Set to true for a new node that joins an existing cluster. Needs an empty data folder."
                    + " --join is short for --join=true."),
    GOSSIP_SEEDS(
            "gossip.seeds",
            "",
            "The endpoints of some other nodes, host:port, separated by commas. The node finds all"
                    + " others through them. The first seed creates the cluster, and must be the same on all"
                    + " nodes."),
    GOSSIP_VOTERS(
            "gossip.voters",
            "3",
            "The number of voters; further nodes are learners. The same on all nodes.",
            1,
            9,
            Unit.NODES),
    AUTOPILOT_DEAD(
            "autopilot.deadAfterMillis",
            "0",
            "After this time without an answer, a voter is replaced by a learner. 0 means never, or"
                    + " ten minutes with gossip.seeds.",
            0,
            86_400_000,
            Unit.MILLIS);

    /** The unit of a number, and the suffixes that it accepts. */
    enum Unit {
        CONNECTIONS("connections", ""),
        NODES("nodes", ""),
        ENTRIES("entries", ""),
        MILLIS("milliseconds", "ms, s, m, h or d"),
        BYTES("bytes", "KiB, MiB or GiB");

        private final String plural;
        private final String steps;

        Unit(String plural, String steps) {
            this.plural = plural;
            this.steps = steps;
        }

        /** The multiplier of a suffix of a size; 0 if the suffix is unknown. */
        private long step(String name) {
            return this != BYTES
                    ? 0
                    : switch (name) {
                        case "KiB" -> 1 << 10;
                        case "MiB" -> 1 << 20;
                        case "GiB" -> 1 << 30;
                        default -> 0;
                    };
        }
    }

    /** The valid range of a numeric setting. */
    record Range(long min, long max, Unit unit) {
        private static final Pattern NUMBER = Pattern.compile("([0-9]{1,18}) ?([A-Za-z]*)");

        /** Parses a number. Empty if the text is not a number or is out of range. */
        OptionalLong parse(String text) {
            if (unit == Unit.MILLIS && !text.matches("[0-9]+")) {
                return duration(text);
            }
            Matcher matcher = NUMBER.matcher(text);
            if (!matcher.matches()) {
                return OptionalLong.empty();
            }
            String name = matcher.group(2);
            long step = name.isEmpty() ? 1 : unit.step(name);
            long count = Long.parseLong(matcher.group(1));
            return step == 0 || count > max / step || count * step < min
                    ? OptionalLong.empty()
                    : OptionalLong.of(count * step);
        }

        /** Needs a unit: a bare 1.5 is more likely meant as seconds than as milliseconds. */
        private OptionalLong duration(String text) {
            try {
                long millis = Durations.parse(text).toMillis();
                return millis < min || millis > max ? OptionalLong.empty() : OptionalLong.of(millis);
            } catch (IllegalArgumentException e) {
                return OptionalLong.empty();
            }
        }

        /** Describes the valid values, for help and error messages. */
        String rule() {
            return "a whole number of " + unit.plural + " from " + min + " to " + max
                    + (unit.steps.isEmpty() ? "" : "; you can add the unit " + unit.steps);
        }
    }

    private final String key;
    private final @Nullable String fallback;
    private final String meaning;
    private final long min;
    private final long max;
    private final @Nullable Unit unit;

    Setting(String key, @Nullable String fallback, String meaning) {
        this(key, fallback, meaning, 0, 0, null);
    }

    Setting(String key, @Nullable String fallback, String meaning, long min, long max, @Nullable Unit unit) {
        this.key = key;
        this.fallback = fallback;
        this.meaning = meaning;
        this.min = min;
        this.max = max;
        this.unit = unit;
    }

    String key() {
        return key;
    }

    boolean isRequired() {
        return fallback == null;
    }

    String fallback() {
        return fallback == null ? "" : fallback;
    }

    String meaning() {
        return meaning;
    }

    /** The valid range; null if the setting is not numeric. */
    @Nullable
    Range range() {
        return unit == null ? null : new Range(min, max, unit);
    }

    String variable() {
        return "WHATNOT_"
                + key.replaceAll("([a-z])([A-Z])", "$1_$2").replace('.', '_').toUpperCase(Locale.ROOT);
    }
}
