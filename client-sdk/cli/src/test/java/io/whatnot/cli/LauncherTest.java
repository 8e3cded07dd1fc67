package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.testing.StartsProcesses;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code scripts/lib/common.sh} builds and starts, in a copy of the project whose Maven only makes empty jars. */
@Timeout(120)
@StartsProcesses
final class LauncherTest {
    private static final String MAVEN = """
        #!/bin/sh
        echo built >>builds
        if [ -f slow ]; then sleep 1; fi
        version=$(cat version)
        mkdir -p raft-node/target/lib raft-node/etcd/target client-sdk/cli/target/lib client-sdk/samples/target
        touch raft-node/target/whatnot-raft-node-$version.jar raft-node/target/lib/whatnot-core-$version.jar \\
          raft-node/target/lib/netty-$version.jar client-sdk/cli/target/lib/netty-$version.jar \\
          client-sdk/cli/target/lib/whatnot-client-sdk-$version.jar client-sdk/cli/target/whatnot-cli-$version.jar \\
          client-sdk/samples/target/whatnot-samples-$version.jar raft-node/etcd/target/whatnot-etcd-$version.jar
        if [ -f edit ]; then sleep 0.1; mv edit core/Edited.java; touch core/Edited.java; fi
        """;

    @SuppressWarnings("NullAway.Init")
    private Path root;

    @BeforeEach
    void copyTheScripts(@TempDir Path home) throws IOException {
        root = home.toRealPath().resolve("my projects");
        for (String folder : List.of("scripts", "scripts/lib", "conf/package/bin")) {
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

    @Test
    void theArchiveOfClassesReachesJavaAsOneArgument() throws Exception {
        String printed =
                run(fakeJava() + "WHATNOT_NO_CLASS_DATA=yes ensure_built 2>build-output; mkdir target/class-data;"
                        + " echo classes >\"$(class_data)\"; scripts/whatnot status");

        assertThat(printed).doesNotContain("No such file");
        assertThat(printed.lines().filter(line -> line.startsWith("-XX:SharedArchiveFile=" + root)))
                .singleElement()
                .asString()
                .endsWith(".jsa");
    }

    @Test
    void theImagesShareOfTheMemoryStaysWhateverOtherOptionsTheUserSets() throws Exception {
        String node = fakeJava() + "export WHATNOT_HEAP_PERCENT=70; WHATNOT_NODE_OPTS=%s exec_node jars";

        for (String option : List.of("-Dlog=warn", "-Xms64m")) {
            assertThat(run(node.formatted(option)))
                    .contains("-XX:MaxRAMPercentage=70", option)
                    .doesNotContain("-Xmx");
        }
        assertThat(run(node.formatted("-XX:MaxRAMPercentage=50"))).containsOnlyOnce("MaxRAMPercentage");
        assertThat(run("(WHATNOT_HEAP_PERCENT=70% exec_node jars) || echo $?"))
                .isEqualTo("WHATNOT_HEAP_PERCENT is \"70%\": write a whole number from 1 to 99, such as 70.\n2\n");
    }

    @ParameterizedTest
    @CsvSource({
        "2, always [madvise] never, -Da=b, -XX:+UseTransparentHugePages",
        "4, always [madvise] never, -Da=b, ''",
        "2, always madvise [never], -Da=b, ''",
        "2, always [madvise] never, -XX:-UseTransparentHugePages, ''",
        "2, always [madvise] never, -XX:+UseLargePages, ''"
    })
    void aNodeWithFewCoresAsksForHugePagesIfLinuxOffersThemAndTheUserHasNotChosen(
            int cores, String mode, String options, String flag) throws Exception {
        write("machine/sys/kernel/mm/transparent_hugepage/enabled", mode);

        assertThat(run("nproc() { echo %d; }; huge_pages machine %s; huge_pages macos".formatted(cores, options)))
                .isEqualToIgnoringNewLines(flag);
    }

    @Test
    void theUsersThresholdsForTheCompilerAreNotScaled() throws Exception {
        String limits = "nproc() { echo 2; }; compiler_limits ";

        assertThat(run(limits + "-Da=b")).contains("-XX:CompileThresholdScaling=");
        assertThat(run(limits + "-XX:Tier4InvocationThreshold=900")).isEmpty();
        assertThat(run("JAVA_TOOL_OPTIONS=-XX:CompileThresholdScaling=1; " + limits + "-Da=b"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        // a container, with version 2 and 1 of control groups
        "0::/, memory.max, 1073741824, 716",
        "4:memory:/docker/abc, memory/memory.limit_in_bytes, 268435456, 179",
        // a service whose slice has the limit
        "0::/small.slice/whatnot.service, small.slice/memory.max, 536870912, 358",
        // a large limit, and none
        "0::/, memory.max, 4294967296, 1024",
        "0::/, memory.max, max, 1024",
        "4:memory:/, memory/memory.limit_in_bytes, 9223372036854771712, 1024"
    })
    void theHeapFitsIntoTheMemoryLimit(String group, String file, String limit, int megabytes) throws Exception {
        write("machine/proc/meminfo", "MemTotal:       67108864 kB");
        write("machine/proc/self/cgroup", "5:cpu,cpuacct:/\n" + group);
        write("machine/sys/fs/cgroup/" + file, limit);

        String fixed = "-Xms" + megabytes + "m -Xmx" + megabytes + "m\n";
        assertThat(run("nproc() { echo 4; }; node_heap machine")).startsWith("-Xms40m -Xmx" + megabytes + "m ");
        assertThat(run("nproc() { echo 4; }; node_heap machine -XX:+AlwaysPreTouch"))
                .startsWith(fixed);
        assertThat(run("nproc() { echo 2; }; node_heap machine")).startsWith(fixed);
    }

    @ParameterizedTest
    @CsvSource({"-Xmn200m", "-XX:NewRatio=3", "-XX:MaxHeapFreeRatio=50", "-XX:MaxMetaspaceSize=80m", "-XX:+UseG1GC"})
    void aUserWhoTunesTheCollectorGetsNoFlagsForAGrowingHeap(String option) throws Exception {
        assertThat(run(fakeJava() + "OMP_NUM_THREADS=4 node_memory " + option))
                .doesNotContain("-Xms40m", "HeapFreeRatio", "NewRatio", "MetaspaceSize");
    }

    @Test
    void nativeMemoryIsTrimmedOnlyWithGnusCLibrary() throws Exception {
        assertThat(run("getconf() { false; }; native_trimming ''")).isEmpty();

        String gnu = "getconf() { echo glibc 2.36; }; native_trimming ";
        assertThat(run(gnu + "''")).startsWith("-XX:TrimNativeHeapInterval=");
        assertThat(run(gnu + "-XX:TrimNativeHeapInterval=0")).isEmpty();
    }

    /** Returns the commands that select a Java which prints its arguments. Like that of a version manager, it has no file "release". */
    private String fakeJava() throws IOException {
        Path java =
                write("my java/bin/java", "#!/bin/sh\necho 'java.specification.version = 25'\nprintf '%s\\n' \"$@\"");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        return "export JAVA_HOME=\"$PWD/my java\"; . scripts/lib/common.sh; ";
    }

    private Path write(String name, String lines) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, lines + "\n");
    }

    /** A module that is not built must come from Maven's local repository. CI has installed it there, but a new machine has not. */
    @Test
    void everyScriptThatBuildsAModuleAlsoBuildsTheModulesThatItNeeds() throws IOException {
        List<String> builds = new ArrayList<>();
        try (Stream<Path> scripts = Files.walk(root.resolve("scripts")).filter(Files::isRegularFile)) {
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

    /** What these commands print, after {@code scripts/lib/common.sh}. */
    private String run(String commands) throws Exception {
        Path output = root.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", ". scripts/lib/common.sh; " + commands)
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
