package io.whatnot.node.members.fixed;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Maps the cluster name to names for the libraries, which accept fewer names than the configuration does. A name that a
 * library accepts is not changed, so that running clusters keep their names.
 */
final class ClusterNames {
    private static final Pattern RAFT = Pattern.compile("[A-Za-z][A-Za-z0-9_-]*");
    private static final Pattern GOSSIP = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*[A-Za-z0-9_]");

    private ClusterNames() {}

    /** The group of a cluster in JRaft. */
    static String raftGroup(String cluster) {
        return accepted(RAFT, cluster);
    }

    /** The namespace of a cluster in scalecube-cluster. */
    static String gossipNamespace(String cluster) {
        return accepted(GOSSIP, cluster);
    }

    /** Encodes an unsupported name in hex. Names can't collide: encoded ones have 127 characters, others at most 63. */
    private static String accepted(Pattern names, String cluster) {
        return names.matcher(cluster).matches()
                ? cluster
                : String.format(Locale.ROOT, "x%0126x", new BigInteger(1, cluster.getBytes(StandardCharsets.UTF_8)));
    }
}
