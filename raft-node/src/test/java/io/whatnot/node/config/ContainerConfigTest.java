package io.whatnot.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** A node takes the configuration that containers get from the files in {@code conf}. */
final class ContainerConfigTest {
    private static final Path CONF = Path.of("..", "conf");
    private static final String PLAIN = "whatnot.yaml";
    private static final String SECURE = "secure/whatnot.yaml";
    private static final String SECRET = ClusterSecret.create("whatnot").text();
    private static final List<String> PODS = List.of("whatnot-0", "whatnot-1", "whatnot-2");

    @Test
    void composeStartsThreeNodesOfOneCluster() throws Exception {
        Object compose = documents("container", "compose.yaml").get(0);
        for (String node : List.of("n1", "n2", "n3")) {
            Map<String, String> variables = new HashMap<>();
            ((Map<?, ?>) at(compose, "services", node, "environment")).forEach((name, value) -> {
                if (name.equals("<<")) { // what all nodes have
                    ((Map<?, ?>) value).forEach((common, same) -> variables.put((String) common, (String) same));
                } else {
                    variables.put((String) name, (String) value);
                }
            });

            assertThat(variables.put("WHATNOT_SECRET", SECRET)).startsWith("${WHATNOT_SECRET:?");
            assertThat(assertIsOneOfThree(node, variables).secret()).isNotNull();
        }
    }

    @Test
    void kubernetesStartsThreeNodesOfOneCluster() throws Exception {
        for (String pod : PODS) {
            assertThat(assertIsOneOfThree(pod, variables(ofKind("StatefulSet", PLAIN), pod, "shop"))
                            .secret())
                    .isNotNull();
        }
        assertThat(at(container(ofKind("StatefulSet", PLAIN)), "readinessProbe", "httpGet", "scheme"))
                .isEqualTo("HTTPS");
    }

    @Test
    void theImageAloneIsNotOpenToItsNeighbours() {
        Map<String, String> least = Map.of("WHATNOT_NODE", "n1", "WHATNOT_NODES", "n1=n1:7400/n1:7401");

        assertThatThrownBy(() -> assertIsOneOfThree("n1", least))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("other machines can connect", "whatnot secret whatnot");
    }

    @Test
    void theSecureNodesFindTheirCertificateAndItHasWhatTheyNeed() throws Exception {
        Object set = ofKind("StatefulSet", SECURE);
        String namespace = (String) at(set, "metadata", "namespace");
        Path folder = Path.of("/etc/whatnot/node");
        Object node = certificateAt(folder.toString(), set);
        Object admin = certificateAt("/etc/whatnot/admin", set);

        for (String pod : PODS) {
            NodeConfig config = assertIsOneOfThree(pod, variables(set, pod, namespace));

            assertThat(config.tls())
                    .isEqualTo(new NodeConfig.Tls(
                            folder.resolve("tls.crt"), folder.resolve("tls.key"), folder.resolve("ca.crt"), false));
            assertThat(Objects.requireNonNull(config.access()).administrators())
                    .containsExactly((String) at(admin, "commonName"));
            assertThat(list(node, "uris")).containsExactly("urn:whatnot:node:" + config.cluster());
            assertThat(list(node, "dnsNames"))
                    .contains(config.self().client().replace(pod, "*").replace(":7400", ""));
        }
        assertThat(list(node, "usages")).contains("server auth", "client auth");
        assertThat(list(admin, "usages")).contains("client auth");
        for (String probe : List.of("livenessProbe", "readinessProbe")) {
            assertThat(at(container(set), probe, "httpGet", "scheme")).isEqualTo("HTTPS");
        }
    }

    /** scripts/checks/kubernetes shows what these settings do. */
    @Test
    void anUpdateStopsPodsOnlyByEvictionsAndAllPodsStartAtOnce() throws IOException {
        for (String file : List.of(PLAIN, SECURE)) {
            Object set = at(ofKind("StatefulSet", file), "spec");
            assertThat(at(set, "updateStrategy", "type")).isEqualTo("OnDelete");
            assertThat(at(set, "podManagementPolicy")).isEqualTo("Parallel");
            assertThat(at(ofKind("PodDisruptionBudget", file), "spec", "maxUnavailable"))
                    .isEqualTo(1);
            assertThat(at(ofKind("Service", file), "spec", "publishNotReadyAddresses"))
                    .isEqualTo(true);
        }
    }

    /** The specification of the certificate whose secret the pods mount at this path. */
    private static Object certificateAt(String path, Object set) throws IOException {
        Object mount = only(list(container(set), "volumeMounts"), path, "mountPath");
        Object volume = only(list(set, "spec", "template", "spec", "volumes"), at(mount, "name"), "name");
        List<Object> certificates = documents("kubernetes", "secure/certificates.yaml").stream()
                .filter(document -> at(document, "kind").equals("Certificate"))
                .toList();
        Object certificate = only(certificates, at(volume, "secret", "secretName"), "spec", "secretName");
        assertThat(at(certificate, "metadata", "namespace")).isEqualTo(at(set, "metadata", "namespace"));
        return at(certificate, "spec");
    }

    private static Map<String, String> variables(Object set, String pod, String namespace) {
        Map<String, String> fields = Map.of("metadata.name", pod, "metadata.namespace", namespace);
        Map<String, String> variables = new HashMap<>();
        for (Object variable : list(container(set), "env")) {
            String value = ((Map<?, ?>) variable).containsKey("value")
                    ? ((String) at(variable, "value")).replace("$(NAMESPACE)", namespace)
                    : ((Map<?, ?>) at(variable, "valueFrom")).containsKey("secretKeyRef")
                            ? SECRET
                            : (String) at(fields, (String) at(variable, "valueFrom", "fieldRef", "fieldPath"));
            variables.put((String) at(variable, "name"), value);
        }
        return variables;
    }

    /** With what the image sets for every container. */
    private static NodeConfig assertIsOneOfThree(String node, Map<String, String> variables)
            throws IOException, ConfigException {
        Map<String, String> all = new HashMap<>(variables);
        Pattern.compile("\\b(WHATNOT_\\w+)=(\\S+)")
                .matcher(Files.readString(CONF.resolve("container").resolve("Dockerfile")))
                .results()
                .forEach(set -> all.putIfAbsent(set.group(1), set.group(2)));

        NodeConfig config = ConfigReader.read(List.of(), all);

        assertThat(config.self().id()).isEqualTo(node);
        assertThat(config.nodes()).hasSize(3);
        assertThat(config.listenClient()).isEqualTo("0.0.0.0:7400");
        assertThat(all).as("a user's options would replace it").doesNotContainKey("WHATNOT_NODE_OPTS");
        return config;
    }

    private static Object container(Object set) {
        return list(set, "spec", "template", "spec", "containers").get(0);
    }

    private static Object ofKind(String kind, String file) throws IOException {
        return only(documents("kubernetes", file), kind, "kind");
    }

    /** The item that has this value under these names. */
    private static Object only(List<Object> items, Object value, String... names) {
        List<Object> found =
                items.stream().filter(item -> at(item, names).equals(value)).toList();
        assertThat(found).as("%s", value).hasSize(1);
        return found.get(0);
    }

    private static List<Object> list(Object document, String... names) {
        return List.copyOf((List<?>) at(document, names));
    }

    private static List<Object> documents(String folder, String file) throws IOException {
        String text = Files.readString(CONF.resolve(folder).resolve(file));
        Iterable<Object> documents = new Load(LoadSettings.builder().build()).loadAllFromString(text);
        return StreamSupport.stream(documents.spliterator(), false).toList();
    }

    /** What a document has under these names, each within the one before. */
    private static Object at(Object document, String... names) {
        Object found = document;
        for (String name : names) {
            found = Objects.requireNonNull(((Map<?, ?>) found).get(name), name);
        }
        return found;
    }
}
