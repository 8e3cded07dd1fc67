package io.whatnot.node.config;

import static org.assertj.core.api.Assertions.assertThat;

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

            assertIsOneOfThree(node, variables);
        }
    }

    @Test
    void kubernetesStartsThreeNodesOfOneCluster() throws Exception {
        Object set = documents("kubernetes", "whatnot.yaml").stream()
                .filter(document -> at(document, "kind").equals("StatefulSet"))
                .findFirst()
                .orElseThrow();
        Object container = ((List<?>) at(set, "spec", "template", "spec", "containers")).get(0);
        for (String name : List.of("whatnot-0", "whatnot-1", "whatnot-2")) {
            Map<String, String> fields = Map.of("metadata.name", name, "metadata.namespace", "shop");
            Map<String, String> variables = new HashMap<>();
            for (Object variable : (List<?>) at(container, "env")) {
                String value = ((Map<?, ?>) variable).containsKey("value")
                        ? ((String) at(variable, "value")).replace("$(NAMESPACE)", "shop")
                        : (String) at(fields, (String) at(variable, "valueFrom", "fieldRef", "fieldPath"));
                variables.put((String) at(variable, "name"), value);
            }

            assertIsOneOfThree(name, variables);
        }
    }

    /** With what the image sets for every container. */
    private static void assertIsOneOfThree(String node, Map<String, String> variables)
            throws IOException, ConfigException {
        Map<String, String> all = new HashMap<>(variables);
        Pattern.compile("\\b(WHATNOT_\\w+)=(\\S+)")
                .matcher(Files.readString(CONF.resolve("container").resolve("Dockerfile")))
                .results()
                .forEach(set -> all.put(set.group(1), set.group(2)));

        NodeConfig config = ConfigReader.read(List.of(), all);

        assertThat(config.self().id()).isEqualTo(node);
        assertThat(config.nodes()).hasSize(3);
        assertThat(config.listenClient()).isEqualTo("0.0.0.0:7400");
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
