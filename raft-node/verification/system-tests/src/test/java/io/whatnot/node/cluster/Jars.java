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
    static final Jars TODAY = new Jars("today", Path.of("../../.."));

    /** The compiled tests. They provide the main class of a child process, and no class of the product. */
    static final Path TEST_CLASSES = Path.of("target/test-classes").toAbsolutePath();

    /** With these beside it, nobody would notice that whatnot-all lacks a class. */
    private static final String IN_ALL_IN_ONE = "classes|(whatnot|netty|grpc|protobuf|guava|caffeine|jackson)-.*";

    /** The flags with which {@link NodeProcess} runs this version. Of two class paths, Java uses the last. */
    List<String> nodeFlags() {
        boolean hasModuleOfEtcd = Files.exists(checkout.resolve("raft-node/etcd/pom.xml")); // 0.7 has not
        String etcd = hasModuleOfEtcd ? File.pathSeparator + jarsIn("raft-node/etcd/target") : "";
        return List.of("-cp", classPath("raft-node") + etcd + File.pathSeparator + TEST_CLASSES);
    }

    /** The command line, the SDK and their libraries. */
    String clientClassPath() {
        return classPath("client-sdk/cli");
    }

    /** What an application with an elastic instance and a coherent cache has. It brings its own Caffeine and H2. */
    String serviceClassPath() {
        return String.join(
                File.pathSeparator,
                classPath("raft-node"),
                clientClassPath(),
                jarsIn("client-sdk/cache/target"),
                library("caffeine"),
                library("h2database"));
    }

    /** The jar of whatnot-all. */
    Path allInOne() {
        return Stream.of(jarsIn("client-sdk/all/target").split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(jar -> jar.getFileName().toString().startsWith("whatnot-all-"))
                .findFirst()
                .orElseThrow();
    }

    /** What an application with that jar and Hibernate has. The other libraries are always today's. */
    String allInOneClassPath() throws IOException {
        String ofHibernateTests =
                Files.readString(TODAY.checkout.resolve("client-sdk/integrations/hibernate/target/test-class-path"));
        return Stream.concat(
                        Stream.of(allInOne().toString()),
                        Stream.of(ofHibernateTests.split(File.pathSeparator, -1))
                                .filter(jar ->
                                        !Path.of(jar).getFileName().toString().matches(IN_ALL_IN_ONE)))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static String library(String name) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(jar -> jar.contains(name))
                .findFirst()
                .orElseThrow();
    }

    private String classPath(String module) {
        return jarsIn(module + "/target") + File.pathSeparator + jarsIn(module + "/target/lib");
    }

    private String jarsIn(String folder) {
        Path whole = checkout.toAbsolutePath().normalize().resolve(folder);
        try (Stream<Path> files = Files.list(whole)) {
            return files.sorted()
                    .map(Path::toString)
                    .filter(file -> file.endsWith(".jar") && !file.matches(".*-(sources|javadoc|tests)\\.jar"))
                    .collect(Collectors.joining(File.pathSeparator));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    whole + " has no jars. Run scripts/checks/compatibility, which builds them", e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
