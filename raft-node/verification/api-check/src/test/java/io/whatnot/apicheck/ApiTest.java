package io.whatnot.apicheck;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The border between the API and the internal types, in all jars. */
final class ApiTest {
    private static final List<Path> JARS = Jars.ours();
    private static final Surface SURFACE = new Surface(JARS);
    private static final Set<String> API = SURFACE.api();
    private static final JavaClasses CLASSES = importClasses();

    @Test
    void everyPackageIsApiOrInternal() {
        assertThat(SURFACE.packagesWithoutMark())
                .as("packages that need @PublicApi or @Internal in their package-info.java")
                .isEmpty();
    }

    @Test
    void theNearestMarkCounts() {
        String model = "io.whatnot.core.model.";
        assertThat(API)
                .contains(model + "Value", model + "Result$Locks", model + "Transaction$Compare$Held")
                .doesNotContain(model + "Transaction", model + "Transaction$Operation", model + "Rules")
                .doesNotContain("io.whatnot.client.internal.ManagerBuilder");
    }

    @Test
    void noSignatureOfTheApiShowsAnInternalType() {
        Set<String> shown = new TreeSet<>();
        for (String name : API) {
            JavaClass type = CLASSES.get(name);
            internalAmong(Stream.of(
                                    type.getSuperclass().stream(),
                                    type.getInterfaces().stream(),
                                    type.getTypeParameters().stream())
                            .flatMap(types -> types))
                    .forEach(internal -> shown.add(name + " shows " + internal));
            type.getMembers().stream()
                    .filter(ApiTest::isVisible)
                    .forEach(member -> internalAmong(typesOf(member))
                            .forEach(internal -> shown.add(member.getFullName() + " shows " + internal)));
        }
        assertThat(shown)
                .as("signatures of the API with an internal type; hide the member, or mark the type @PublicApi")
                .isEmpty();
    }

    private static Stream<JavaType> typesOf(JavaMember member) {
        Stream<JavaClass> thrown =
                member instanceof JavaCodeUnit unit ? unit.getExceptionTypes().stream() : Stream.empty();
        return Stream.concat(member.getAllInvolvedRawTypes().stream(), thrown);
    }

    private static Stream<String> internalAmong(Stream<? extends JavaType> types) {
        return types.flatMap(type -> type.getAllInvolvedRawTypes().stream())
                .map(type -> type.getBaseComponentType().getName())
                .filter(name -> SURFACE.contains(name) && !API.contains(name));
    }

    private static boolean isVisible(JavaMember member) {
        return member.getModifiers().contains(JavaModifier.PUBLIC)
                || member.getModifiers().contains(JavaModifier.PROTECTED);
    }

    /** Leaves out the libraries and the servers' code. They are large, and don't know the SDK's interfaces. */
    private static JavaClasses importClasses() {
        List<Location> jars = JARS.stream()
                .map(jar -> Location.of(URI.create("jar:" + jar.toUri() + "!/")))
                .toList();
        return ArchConfiguration.withThreadLocalScope(configuration -> {
            configuration.setResolveMissingDependenciesFromClassPath(false);
            return new ClassFileImporter()
                    .withImportOption(location -> {
                        String name = location.asURI()
                                .toString()
                                .replaceFirst(".*!/(.*)\\.class", "$1")
                                .replace('/', '.');
                        return API.contains(name) || !name.matches("io\\.whatnot\\.(core|node)\\..*");
                    })
                    .importLocations(jars);
        });
    }
}
