package io.whatnot.apicheck;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;

/** Our jars on the module path. */
final class ModuleNamesTest {
    /** Users write these names into their module-info.java, so a name never changes. */
    private static final List<String> NAMES = List.of(
            "core: io.whatnot.core",
            "client-sdk: io.whatnot.client",
            "raft-node: io.whatnot.node",
            "cache: io.whatnot.cache",
            "cli: io.whatnot.cli",
            "embedded: io.whatnot.embedded",
            "etcd: io.whatnot.etcd",
            "hessian: io.whatnot.hessian",
            "hibernate: io.whatnot.hibernate",
            "opentelemetry: io.whatnot.opentelemetry",
            "samples: io.whatnot.samples",
            "spring-boot-starter: io.whatnot.spring",
            "testing: io.whatnot.testing");

    @Test
    void everyJarNamesItsModule() throws IOException {
        List<String> names = new ArrayList<>();
        for (Path jar : Jars.ours()) {
            try (JarFile file = new JarFile(jar.toFile())) {
                String name = file.getManifest().getMainAttributes().getValue("Automatic-Module-Name");
                assertThat(name)
                        .withFailMessage(
                                "%s has no Automatic-Module-Name; set the property module.name in its pom.xml",
                                jar.getFileName())
                        .isNotBlank();
                names.add(jar.getFileName().toString().replaceFirst("whatnot-(.*?)-[0-9].*", "$1") + ": " + name);
            }
        }
        assertThat(names).as("list each new module here, and rename none").containsExactlyInAnyOrderElementsOf(NAMES);
    }

    @Test
    void noPackageIsInTwoJars() {
        Map<String, List<String>> modulesByPackage = new TreeMap<>();
        for (Path jar : Jars.ours()) {
            ModuleDescriptor module =
                    ModuleFinder.of(jar).findAll().iterator().next().descriptor();
            for (String name : module.packages()) {
                modulesByPackage.computeIfAbsent(name, _ -> new ArrayList<>()).add(module.name());
            }
        }
        assertThat(modulesByPackage).containsKey("io.whatnot.client");
        assertThat(modulesByPackage.entrySet().stream()
                        .filter(each -> each.getValue().size() > 1))
                .as("Java refuses modules that share a package; move the classes of one of them")
                .isEmpty();
    }
}
