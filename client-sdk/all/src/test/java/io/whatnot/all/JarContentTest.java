package io.whatnot.all;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.whatnot.core.testing.Licences;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

final class JarContentTest {
    private static final String LEGAL = "META-INF/whatnot-all/";

    /** By name, with a character for each byte. */
    private static final Map<String, String> FILES = new TreeMap<>();

    @BeforeAll
    static void read() throws IOException {
        try (ZipFile jar = new ZipFile(System.getProperty("jar"))) {
            for (ZipEntry entry :
                    jar.stream().filter(each -> !each.isDirectory()).toList()) {
                FILES.put(
                        entry.getName(),
                        new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.ISO_8859_1));
            }
        }
    }

    /** So it can be merged into another jar. Those of Spring and Hibernate need that jar's usual transformers. */
    @Test
    void itSharesNoNameOfAFileWithOtherLibraries() {
        assertThat(FILES.keySet().stream().filter(name -> !name.contains("whatnot")))
                .containsExactlyInAnyOrder(
                        "module-info.class",
                        "META-INF/MANIFEST.MF",
                        "META-INF/services/org.hibernate.integrator.spi.Integrator",
                        "META-INF/services/org.hibernate.service.spi.ServiceContributor",
                        "META-INF/spring-configuration-metadata.json",
                        "META-INF/spring.factories",
                        "META-INF/spring/org.springframework.boot.autoconfigure.AutoConfiguration.imports",
                        "META-INF/spring/org.springframework.boot.data.jpa.test.autoconfigure.AutoConfigureDataJpa.imports",
                        "META-INF/spring/org.springframework.boot.test.autoconfigure.orm.jpa.AutoConfigureDataJpa.imports");
    }

    @Test
    void noClassWasLeftOutThatAnotherNames() {
        Pattern name = Pattern.compile("shaded[./]whatnot[./]((?:[a-z0-9]+[./])+[A-Z][\\w$]*)");
        assertThat(FILES.values().stream()
                        .flatMap(content -> name.matcher(content).results())
                        .map(found -> found.group(1).replace('.', '/') + ".class")
                        .distinct()
                        .filter(file -> !FILES.containsKey("shaded/whatnot/" + file))
                        .filter(file -> ClassLoader.getSystemResource(file) != null))
                .as("keep them by a filter in pom.xml")
                .isEmpty();
    }

    /** On the module path, Java ignores the files in {@code META-INF/services}. The shaded libraries read theirs themselves. */
    @Test
    void theModuleProvidesEachServiceAndExportsEachPublicPackage() {
        ModuleDescriptor module = ModuleFinder.of(Path.of(System.getProperty("jar")))
                .find("io.whatnot.all")
                .orElseThrow()
                .descriptor();

        assertThat(module.provides())
                .allSatisfy(service -> assertThat(FILES.getOrDefault("META-INF/services/" + service.service(), "")
                                .lines())
                        .containsAll(service.providers()))
                .map(service -> "META-INF/services/" + service.service())
                .containsExactlyInAnyOrderElementsOf(FILES.keySet().stream()
                        .filter(file -> file.matches("META-INF/services/(?!shaded).*"))
                        .toList());
        assertThat(module.exports())
                .map(exported -> exported.source().replace('.', '/') + "/package-info.class")
                .containsExactlyInAnyOrderElementsOf(FILES.keySet().stream()
                        .filter(file -> file.matches("io/whatnot/.*/package-info.class"))
                        .filter(file -> !FILES.getOrDefault(file, "").contains("/annotation/Internal;"))
                        .toList());
    }

    @Test
    void librariesCanBeDebugged() {
        assertThat(FILES.get("shaded/whatnot/com/alipay/sofa/jraft/core/NodeImpl.class"))
                .contains("SourceFile", "LineNumberTable", "LocalVariableTable");
    }

    @Test
    void eachLibraryHasItsLicence() {
        JsonArray libraries = JsonParser.parseString(FILES.getOrDefault(LEGAL + "sbom.json", ""))
                .getAsJsonObject()
                .getAsJsonArray("components");

        assertThat(FILES.get(LEGAL + "LICENSE")).contains("Apache License");
        assertThat(libraries.toString()).contains("jraft-core", "netty-handler", "caffeine");
        List<String> files = FILES.keySet().stream()
                .filter(file -> file.startsWith(LEGAL + "licences/"))
                .map(file -> file.substring((LEGAL + "licences/").length()))
                .toList();
        assertThat(files).contains("netty/NOTICE.txt", "commons-io-jar/META-INF/NOTICE.txt");
        for (JsonElement element : libraries) {
            JsonObject library = element.getAsJsonObject();
            Licences.assertShipped(library.get("name").getAsString(), String.valueOf(library.get("licenses")), files);
        }
    }

    @Test
    void itDependsOnlyOnSlf4j() throws Exception {
        String inherited =
                "/*/*[name() = 'dependencies']/*[not(* = 'test' or * = 'provided')]/*[name() = 'artifactId']";
        assertThat(XPathFactory.newInstance()
                        .newXPath()
                        .evaluate(
                                "concat(count(" + inherited + "), ' ', " + inherited + ")",
                                new InputSource(Files.newInputStream(Path.of("reduced-pom.xml")))))
                .isEqualTo("1 slf4j-api");
    }
}
