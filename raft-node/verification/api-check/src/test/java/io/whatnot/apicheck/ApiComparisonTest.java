package io.whatnot.apicheck;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares two versions of a small library, to show that the comparison finds each kind of break. */
final class ApiComparisonTest {
    private static final String MARKS = "../../../core/src/main/java/io/whatnot/core/annotation/";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    void breaksAreReportedAndAdditionsAreNot() throws IOException {
        Path release = jar("release", """
                interface Gone {}
                interface Shorter { void kept(); void gone(); }
                interface Longer {}
                interface Inheriting {}
                interface Demanding { default void run() {} }
                interface Generic { java.util.List<String> get(); void set(java.util.List<String> all); }
                interface Throwing { void run(); }
                interface Closed {}
                interface Hidden {}
                record Wider(int a) {}

                interface WithDefaults { void old(); }
                sealed interface Sealed { record Only(int a) implements Sealed {} }
                record WiderWithBoth(int a) {}
                enum Kind { A }
                @Internal interface Inside { void gone(); interface Deeper {} @PublicApi interface Shown { int GONE = 1; } }
                """);
        Path today = jar("today", """
                interface Shorter { void kept(); }
                interface Longer { void added(); }
                interface Inheriting extends AutoCloseable {}
                interface Demanding { void run(); }
                interface Generic { java.util.List<Long> get(); void set(java.util.List<Long> all); }
                interface Throwing { void run() throws Exception; }
                sealed interface Closed { record Only() implements Closed {} }
                @Internal interface Hidden {}
                record Wider(int a, int b) {}

                interface WithDefaults { default void old() {} default void added() {} }
                sealed interface Sealed { int a(); record Only(int a) implements Sealed {} }
                record WiderWithBoth(int a, int b) { public WiderWithBoth(int a) { this(a, 0); } }
                enum Kind { A, B }
                @Internal interface Inside { @PublicApi interface Shown {} }
                """);
        Set<String> breaks = ApiComparison.breaks(List.of(release), List.of(today));
        assertThat(breaks.stream().map(each -> each.replace("shop.Shop$", "")))
                .containsExactlyInAnyOrder(
                        "Gone: CLASS_REMOVED",
                        "Gone: SUPERCLASS_REMOVED",
                        "Shorter.gone(): METHOD_REMOVED",
                        "Longer.added(): METHOD_ADDED_TO_INTERFACE",
                        "Inheriting: METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE",
                        "Demanding.run(): METHOD_NOW_ABSTRACT",
                        "Generic.get(): METHOD_RETURN_TYPE_GENERICS_CHANGED",
                        "Generic.set(java.util.List): METHOD_PARAMETER_GENERICS_CHANGED",
                        "Throwing.run(): METHOD_NOW_THROWS_CHECKED_EXCEPTION",
                        "Closed: is sealed or final now",
                        "Hidden: was API, and is internal now",
                        "Wider(int): CONSTRUCTOR_REMOVED",
                        "Inside$Shown.GONE: FIELD_REMOVED");
    }

    private Path jar(String version, String types) throws IOException {
        Path classes = Files.createDirectory(folder.resolve(version));
        Path source = Files.writeString(
                folder.resolve("Shop.java"),
                "package shop; import io.whatnot.core.annotation.*; @PublicApi public interface Shop {" + types + "}");
        run(
                "javac",
                "-proc:none",
                "-cp",
                classes.toString(),
                "-d",
                classes.toString(),
                source.toString(),
                MARKS + "Internal.java",
                MARKS + "PublicApi.java");
        Path jar = folder.resolve(version + ".jar");
        run("jar", "--create", "--file", jar.toString(), "-C", classes.toString(), ".");
        return jar;
    }

    private static void run(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .as(tool)
                .isZero();
    }
}
