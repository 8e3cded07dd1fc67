package io.whatnot.client.internal.peers;

import io.whatnot.client.internal.peers.KubernetesApi.Resource;
import io.whatnot.core.embedded.RestorableStore;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** A cluster's record, in an annotation of a Lease object. The Lease has no holder and no duration, so it never expires. */
final class LeaseRecord implements RestorableStore {
    private static final String RECORD = "whatnot.io/record";
    private static final String SERVICE = "whatnot.io/service";
    private static final String PREVIOUS_VERSION = "whatnot.io/previous-version";
    private static final String OWN_UID = "whatnot.io/uid";
    private static final Set<String> FLAGS_OF_OWNERS = Set.of("controller", "blockOwnerDeletion");
    private static final int READABLE_CHARACTERS_MAX = 63;
    private static final int HASH_BYTES = 10;

    /** Gives the API, or says why this process has none. */
    interface Access {
        KubernetesApi api() throws IOException;
    }

    private final Access access;
    private final String name;
    private final String service;

    /** As it was last read. An update replaces the whole object, so it sends back what others have added. */
    private volatile Json lastMetadata = Json.MISSING;

    LeaseRecord(Access access, String cluster, String service) {
        this.access = access;
        this.name = nameOf(cluster);
        this.service = service;
    }

    /** A name that Kubernetes would refuse is simplified, and gets a dot and a hash. No other name has a dot. */
    static String nameOf(String cluster) {
        String simple = ("whatnot-" + cluster.substring(0, Math.min(cluster.length(), READABLE_CHARACTERS_MAX)))
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9]+", "-")
                .replaceFirst("-$", "");
        if (simple.equals("whatnot-" + cluster)) {
            return simple;
        }
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(cluster.getBytes(StandardCharsets.UTF_8));
            return simple + "." + HexFormat.of().formatHex(hash, 0, HASH_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has SHA-256", e);
        }
    }

    @Override
    public Reading inspect() throws IOException {
        KubernetesApi api = access.api();
        Json lease = api.get(Resource.LEASES, name);
        if (lease == null) {
            return new Reading(null, "", false, null);
        }
        Json metadata = lease.at("metadata");
        Json annotations = metadata.at("annotations");
        String thisLease = "The Lease " + name + " in the namespace " + api.namespace();
        if (!annotations.properties().containsKey(RECORD)) {
            throw new SetupException(thisLease + " is not Whatnot's: it lacks the annotation " + RECORD
                    + ". Give the cluster another name, or delete that Lease if nothing uses it");
        }
        if (!annotations.textAt(SERVICE).equals(service)) {
            throw new SetupException(thisLease + " belongs to " + annotations.textAt(SERVICE)
                    + ", but this instance is one of " + service + ". Give each service its own cluster name."
                    + " If you have changed the labels, stop all old instances, then run: kubectl annotate --overwrite"
                    + " --namespace " + api.namespace() + " lease " + name + " '" + SERVICE + "=" + service + "'");
        }
        lastMetadata = metadata;
        return new Reading(new Version(annotations.textAt(RECORD), tagOf(metadata)), "", !isRestored(metadata), null);
    }

    private static String tagOf(Json metadata) {
        return metadata.textAt("uid") + " " + metadata.textAt("resourceVersion");
    }

    /** A restore keeps the annotations, but gives a new UID. Where no UID was noted, versions that went back show it. */
    private static boolean isRestored(Json metadata) {
        Json annotations = metadata.at("annotations");
        return (annotations.has(OWN_UID) && !annotations.textAt(OWN_UID).equals(metadata.textAt("uid")))
                || isOlder(metadata.textAt("resourceVersion"), annotations.textAt(PREVIOUS_VERSION));
    }

    /** The versions of kube-apiserver are numbers that grow. Other servers may have other forms. */
    private static boolean isOlder(String one, String other) {
        return one.matches("[0-9]{1,30}")
                && other.matches("[0-9]{1,30}")
                && new BigInteger(one).compareTo(new BigInteger(other)) < 0;
    }

    @Override
    public boolean create(String text) throws IOException {
        return access.api().create(Resource.LEASES, lease(text, Json.MISSING));
    }

    @Override
    public boolean replace(Version read, String text) throws IOException {
        String[] tag = read.tag().split(" ", -1);
        if (tag.length != 2 || tag[0].isEmpty() || tag[1].isEmpty()) {
            throw new IllegalArgumentException("\"" + read.tag() + "\" is not a version that read() has returned");
        }
        Json metadata = lastMetadata;
        if (!tagOf(metadata).equals(read.tag())) {
            Json lease = access.api().get(Resource.LEASES, name);
            metadata = lease == null ? Json.MISSING : lease.at("metadata");
        }
        return tagOf(metadata).equals(read.tag()) && access.api().update(Resource.LEASES, name, lease(text, metadata));
    }

    /** @param old the metadata of the version that it replaces, if any */
    private Map<String, ?> lease(String text, Json old) {
        Map<String, String> annotations = old.at("annotations").texts();
        annotations.put(RECORD, text);
        annotations.put(SERVICE, service);
        // An update that changes nothing keeps its version, so a second write of that version would succeed too.
        annotations.put(PREVIOUS_VERSION, old.textAt("resourceVersion"));
        Map<String, Object> metadata = new HashMap<>(Map.of("name", name, "annotations", annotations));
        if (old.has("uid")) {
            annotations.put(OWN_UID, old.textAt("uid"));
            metadata.put("uid", old.textAt("uid")); // without it, an update creates a deleted Lease again
            metadata.put("resourceVersion", old.textAt("resourceVersion"));
            metadata.put("labels", old.at("labels").texts());
            metadata.put(
                    "finalizers",
                    old.at("finalizers").items().stream().map(Json::text).toList());
            metadata.put(
                    "ownerReferences",
                    old.at("ownerReferences").items().stream()
                            .map(LeaseRecord::owner)
                            .toList());
        }
        return Map.of("apiVersion", "coordination.k8s.io/v1", "kind", "Lease", "metadata", metadata);
    }

    private static Map<String, Object> owner(Json reference) {
        Map<String, Object> owner = new HashMap<>();
        reference
                .texts()
                .forEach(
                        (key, value) -> owner.put(key, FLAGS_OF_OWNERS.contains(key) ? Boolean.valueOf(value) : value));
        return owner;
    }
}
