package io.whatnot.node.cluster;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The packaged jars in a checkout: of a release, or of today's code. */
record Jars(String name, Path checkout) {
    static final Jars TODAY = new Jars("today", Path.of(".."));

    /** The compiled tests. They provide the main class of a child process, and no class of the product. */
    static final Path TEST_CLASSES = Path.of("target/test-classes").toAbsolutePath();

    /** The flags with which {@link NodeProcess} runs this version. Of two class paths, Java uses the last. */
    List<String> nodeFlags() {
        return List.of("-cp", classPath("raft-node") + File.pathSeparator + TEST_CLASSES);
    }

    /** The command line, the SDK and their libraries. */
    String clientClassPath() {
        return classPath("client-sdk/cli");
    }

    private String classPath(String module) {
        Path target = checkout.toAbsolutePath().normalize().resolve(module).resolve("target");
        if (!Files.isDirectory(target.resolve("lib"))) {
            throw new IllegalStateException(target + " has no jars. Run scripts/compatibility, which builds them");
        }
        try (Stream<Path> own = Files.list(target);
                Stream<Path> libraries = Files.list(target.resolve("lib"))) {
            return Stream.concat(own.sorted(), libraries.sorted())
                    .map(Path::toString)
                    .filter(file -> file.endsWith(".jar") && !file.matches(".*-(sources|javadoc|tests)\\.jar"))
                    .collect(Collectors.joining(File.pathSeparator));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
