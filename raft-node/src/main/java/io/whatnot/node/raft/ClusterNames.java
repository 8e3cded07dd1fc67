package io.whatnot.node.raft;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * What the libraries call a cluster. They accept fewer names than the configuration. A name that a library accepts stays as it is, so that running
 * clusters keep theirs.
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

    /** Different clusters have different names: one in hexadecimal has 127 characters, and a cluster's own name at most 63. */
    private static String accepted(Pattern names, String cluster) {
        return names.matcher(cluster).matches()
                ? cluster
                : String.format(Locale.ROOT, "x%0126x", new BigInteger(1, cluster.getBytes(StandardCharsets.UTF_8)));
    }
}
