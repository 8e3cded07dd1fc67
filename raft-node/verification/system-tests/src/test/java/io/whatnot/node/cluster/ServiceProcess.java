package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A process of the user's program {@code releases/Service.java}, with the jars of any version. */
final class ServiceProcess implements AutoCloseable {
    final Jars jars;
    final String endpoint;

    private final NodeProcess process;
    private int asked;

    /** A main class of the service, and what it runs with. */
    private record Program(Jars jars, String name, String classPath) {
        static Program of(Jars jars, String name, Path classes) {
            return new Program(jars, name, jars.serviceClassPath() + File.pathSeparator + classes);
        }

        static Program allInOne(Jars jars, Path classes) throws IOException {
            return new Program(jars, "AllInOneService", jars.allInOneClassPath() + File.pathSeparator + classes);
        }
    }

    private ServiceProcess(Program program, String mode, String endpoint, Path folder, Duration sessionTtl)
            throws IOException {
        this.jars = program.jars;
        this.endpoint = endpoint;
        this.process = NodeProcess.start(
                Files.createTempFile(folder, "service-", ".log"),
                "io.whatnot.samples.demo." + program.name,
                // Its lock file there proves its death to later processes.
                List.of("-cp", program.classPath, "-Djava.io.tmpdir=" + folder),
                List.of(mode, endpoint, folder.toString(), Long.toString(sessionTtl.toSeconds())));
    }

    /** Starts an elastic instance. All instances with this folder are one cluster. */
    static ServiceProcess elastic(Jars jars, Path classes, Path folder, Duration sessionTtl) throws IOException {
        return new ServiceProcess(Program.of(jars, "Service", classes), "elastic", freeEndpoint(), folder, sessionTtl);
    }

    /** Starts an elastic instance whose peers are in this database. */
    static ServiceProcess withDatabase(
            Jars jars, Path classes, PeersDatabase database, Path folder, Duration sessionTtl) throws IOException {
        return new ServiceProcess(
                Program.of(jars, "DatabaseService", classes), database.url(), freeEndpoint(), folder, sessionTtl);
    }

    /** The same with whatnot-all and Hibernate. */
    static ServiceProcess allInOne(Jars jars, Path classes, PeersDatabase database, Path folder, Duration sessionTtl)
            throws IOException {
        return new ServiceProcess(Program.allInOne(jars, classes), database.url(), freeEndpoint(), folder, sessionTtl);
    }

    static ServiceProcess client(Jars jars, Path classes, String node, Path folder, Duration sessionTtl)
            throws IOException {
        return new ServiceProcess(Program.of(jars, "Service", classes), "client", node, folder, sessionTtl);
    }

    static ServiceProcess allInOneClient(Jars jars, Path classes, String node, Path folder, Duration sessionTtl)
            throws IOException {
        return new ServiceProcess(Program.allInOne(jars, classes), "client", node, folder, sessionTtl);
    }

    private static String freeEndpoint() throws IOException {
        return FreePorts.pairs(1).get(0);
    }

    /** Sends a command, and returns the words of its answer. */
    List<String> ask(String command) throws IOException {
        process.tell(command);
        asked++;
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(3))
                .until(() -> answers().size() == asked || !process.isAlive());
        assertThat(answers())
                .withFailMessage(() -> this + " could not " + command + ":\n" + process.output())
                .hasSize(asked)
                .noneMatch(answer -> answer.startsWith("failed"));
        return List.of(answers().get(asked - 1).split(" ", -1));
    }

    private List<String> answers() {
        String output = process.output();
        return output.substring(0, output.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> line.startsWith("= "))
                .map(line -> line.substring(2))
                .toList();
    }

    /** SIGTERM, as in an update. */
    void stop() {
        process.beginTermination();
        await().atMost(Duration.ofMinutes(2)).until(() -> !process.isAlive());
    }

    /** SIGKILL. */
    @Override
    public void close() {
        process.close();
    }

    @Override
    public String toString() {
        return "the service of " + jars + " at " + endpoint;
    }
}
