package io.whatnot.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.whatnot.compare.ClientMain.Request;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The servers of one system, and the JVM with its clients. */
final class RunningSystem {
    /** This only ends a client that hangs. */
    private static final Duration ANSWER_TIME_MAX = Duration.ofMinutes(2);

    private static final Duration QUIET_TIME = Duration.ofMillis(30);
    private static final int QUIET_CHECKS_MAX = 10;

    private final Servers servers;
    private final Process client;
    private final Writer requests;
    private final BufferedReader answers;

    private RunningSystem(Servers servers, Process client) {
        this.servers = servers;
        this.client = client;
        requests = client.outputWriter(UTF_8);
        answers = client.inputReader(UTF_8);
    }

    static RunningSystem start(Servers.Site site, Contender contender) throws IOException, InterruptedException {
        Servers servers = new Servers(site, contender);
        try {
            List<String> arguments = new ArrayList<>(List.of(contender.name()));
            arguments.addAll(servers.start());
            ProcessBuilder client = contender.isElastic()
                    ? Processes.defaultJava(ClientMain.class.getName(), arguments)
                    : Processes.java("2g", ClientMain.class.getName(), arguments);
            if (contender.isRelease()) {
                client = Processes.withRelease(client);
            } else if (contender == Contender.INFINISPAN) {
                client = Processes.isolated(client);
            }
            client.redirectError(Redirect.appendTo(
                    site.logs().resolve(contender.id() + "-client.log").toFile()));
            return new RunningSystem(servers, site.processes().start(client));
        } catch (IOException | RuntimeException e) {
            servers.stop();
            throw new IOException("It did not start: " + e.getMessage(), e);
        }
    }

    /** @throws IOException if an operation has failed, a result was wrong, or a process has ended */
    double ask(Request request, Row row, Duration length) throws IOException {
        if (!isAlive()) {
            throw new IOException("One of its processes has ended.");
        }
        requests.write(request + " " + row + " " + length.toMillis() + "\n");
        requests.flush();
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        answered.orTimeout(length.plus(ANSWER_TIME_MAX).toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(late -> client.toHandle().destroyForcibly());
        String answer = answers.readLine();
        answered.complete(true);
        if (answer == null) {
            throw new IOException(
                    "Its client has ended, or has not answered within " + ANSWER_TIME_MAX.toSeconds() + " s.");
        }
        try {
            return Double.parseDouble(answer);
        } catch (NumberFormatException e) {
            throw new IOException(answer, e);
        }
    }

    boolean isAlive() {
        return processes().allMatch(ProcessHandle::isAlive);
    }

    /** The processor time of its processes so far. */
    Duration cpu() {
        return processes()
                .map(process -> process.info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** After a load, Java still compiles and collects garbage. Waits a little for that, so that the next system has the cores. */
    void awaitQuiet() throws InterruptedException {
        for (int check = 0; check < QUIET_CHECKS_MAX; check++) {
            Duration before = cpu();
            Thread.sleep(QUIET_TIME.toMillis());
            if (cpu().minus(before).compareTo(QUIET_TIME.dividedBy(2)) < 0) {
                return;
            }
        }
    }

    void stop() throws IOException, InterruptedException {
        client.destroyForcibly().waitFor();
        servers.stop();
    }

    private Stream<ProcessHandle> processes() {
        return Stream.concat(servers.processes().stream(), Stream.of(client.toHandle()));
    }
}
