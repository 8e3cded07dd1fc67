package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What {@code scripts/common.sh} builds and starts, in a copy of the project whose Maven only makes empty jars. */
@Timeout(120)
final class LauncherTest {
    private static final String MAVEN = """
        #!/bin/sh
        echo built >>builds
        if [ -f slow ]; then sleep 1; fi
        version=$(cat version)
        mkdir -p raft-node/target/lib client-sdk/cli/target/lib client-sdk/samples/target
        touch raft-node/target/whatnot-raft-node-$version.jar raft-node/target/lib/whatnot-core-$version.jar \\
          raft-node/target/lib/netty-$version.jar client-sdk/cli/target/lib/netty-$version.jar \\
          client-sdk/cli/target/lib/whatnot-client-sdk-$version.jar client-sdk/cli/target/whatnot-cli-$version.jar \\
          client-sdk/samples/target/whatnot-samples-$version.jar
        if [ -f edit ]; then sleep 0.1; mv edit core/Edited.java; touch core/Edited.java; fi
        """;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path root;

    @BeforeEach
    void copyTheScripts() throws IOException {
        for (String folder : List.of("scripts", "conf/package/bin")) {
            Files.createDirectories(root.resolve(folder));
            try (Stream<Path> scripts = Files.list(Path.of("..", "..").resolve(folder))) {
                for (Path script : scripts.toList()) {
                    Files.copy(script, root.resolve(folder).resolve(script.getFileName()));
                }
            }
        }
        for (String folder : List.of("core", "raft-node", "client-sdk")) {
            Files.createDirectory(root.resolve(folder));
        }
        Files.writeString(root.resolve("pom.xml"), "");
        Files.writeString(root.resolve("version"), "1");
        Files.writeString(root.resolve("mvnw"), MAVEN);
        assertThat(root.resolve("mvnw").toFile().setExecutable(true)).isTrue();
    }

    @Test
    void itBuildsOnceAndAgainAfterAnEditAndStartsNoJarOfTheOldBuild() throws Exception {
        assertThat(run("ensure_built; class_path"))
                .contains("whatnot-core-1.jar", "whatnot-cli-1.jar")
                .containsOnlyOnce("netty-1.jar");
        assertThat(run("ensure_built")).as("nothing has changed").isEmpty();
        assertThat(builds()).isEqualTo(1);

        Files.writeString(root.resolve("version"), "2");
        Files.writeString(root.resolve("core").resolve("Edited.java"), "");
        assertThat(run("ensure_built; class_path"))
                .contains("whatnot-core-2.jar", "whatnot-raft-node-2.jar", "whatnot-samples-2.jar", "netty-2.jar")
                .doesNotContain("-1.jar");
        assertThat(builds()).isEqualTo(2);
    }

    @Test
    void whatIsEditedDuringABuildIsBuiltTheNextTime() throws Exception {
        Files.writeString(root.resolve("edit"), "");
        run("ensure_built");
        run("ensure_built");
        run("ensure_built");
        assertThat(builds()).isEqualTo(2);
    }

    @Test
    void ofTwoCommandsAtOnceOneBuildsAndTheOtherWaits() throws Exception {
        Files.writeString(root.resolve("slow"), "");
        run("ensure_built & first=$!; ensure_built; wait $first");
        assertThat(builds()).isEqualTo(1);
    }

    @Test
    void whereNoArchiveOfClassesCanBeMadeProgramsStartWithoutItAndItIsNotTriedAgain() throws Exception {
        assertThat(run("ensure_built; echo \"flag: $(class_data_flag)\""))
                .contains("The archive could not be created. Nodes start without it")
                .endsWith("flag: \n");
        assertThat(run("ensure_built; echo \"flag: $(class_data_flag)\"")).isEqualTo("flag: \n");
    }

    @Test
    void aClassPathFromElsewhereIsUsedAsItIsAndNothingIsBuilt() throws Exception {
        assertThat(run("WHATNOT_CLASS_PATH=/elsewhere/*; ensure_built; class_path; class_data_flag"))
                .isEqualTo("/elsewhere/*\n");
        assertThat(root.resolve("builds")).doesNotExist();
    }

    /** A module that is not built must come from Maven's local repository. CI has installed it there, but a new machine has not. */
    @Test
    void everyScriptThatBuildsAModuleAlsoBuildsTheModulesThatItNeeds() throws IOException {
        List<String> builds = new ArrayList<>();
        try (Stream<Path> scripts = Files.list(root.resolve("scripts"))) {
            for (Path script : scripts.toList()) {
                Files.readAllLines(script).stream()
                        .filter(line -> line.contains(" -pl ") && !line.contains(" -pl '!"))
                        .forEach(builds::add);
            }
        }
        assertThat(builds).isNotEmpty().allMatch(line -> line.contains(" -am "), "has -am");
    }

    private long builds() throws IOException {
        return Files.readAllLines(root.resolve("builds")).size();
    }

    /** What these commands print, after {@code scripts/common.sh}. */
    private String run(String commands) throws Exception {
        Path output = root.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", ". scripts/common.sh; " + commands)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("WHATNOT_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        return Files.readString(output);
    }
}
