package io.whatnot.compare.hibernate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.whatnot.compare.Processes;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A running {@link ServiceMain}. */
final class ServiceProcess {
    /** This only ends a JVM that hangs. */
    private static final long ANSWER_MINUTES_MAX = 5;

    final Provider provider;

    private final Process process;

    private ServiceProcess(Processes processes, Provider provider, boolean isTimed, List<String> arguments)
            throws IOException {
        ProcessBuilder java =
                Processes.java("2g", ServiceMain.class.getName(), arguments).redirectError(Redirect.INHERIT);
        if (!isTimed) {
            java.command()
                    .add(1, "-XX:TieredStopAtLevel=1"); // the second compiler would take half of the processor time
        }
        this.provider = provider;
        this.process = processes.start(provider == Provider.RELEASE ? Processes.withRelease(java) : java);
    }

    /** Returns when the service has its rows, and each instance with a cache has hits. */
    static ServiceProcess start(Processes processes, Provider provider, String url, boolean isTimed)
            throws IOException {
        ServiceProcess service = new ServiceProcess(processes, provider, isTimed, List.of(provider.name(), url));
        service.answer();
        return service;
    }

    /** Uses a new JVM, in whose heap nothing of the turns expires meanwhile. */
    static Export.Heap export(Processes processes, Provider provider, String url, int rows)
            throws IOException, InterruptedException {
        ServiceProcess service =
                new ServiceProcess(processes, provider, false, List.of(provider.name(), url, String.valueOf(rows)));
        long[] bytes = service.answer();
        service.stop();
        return new Export.Heap(bytes[0], bytes[1]);
    }

    Turn turn(Scenario scenario, Duration length) throws IOException {
        process.outputWriter(UTF_8)
                .append(scenario + " " + length.toMillis() + "\n")
                .flush();
        return Turn.of(answer());
    }

    /** Its processor time so far. */
    Duration cpu() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    void stop() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    private long[] answer() throws IOException {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        answered.orTimeout(ANSWER_MINUTES_MAX, TimeUnit.MINUTES)
                .exceptionally(late -> process.toHandle().destroyForcibly());
        String answer = process.inputReader(UTF_8).readLine();
        answered.complete(true);
        if (answer == null) {
            throw new IOException("The service with " + provider.title
                    + " has failed with the reason above, or has not answered within " + ANSWER_MINUTES_MAX
                    + " minutes.");
        }
        return Stream.of(answer.split(" ", -1)).mapToLong(Long::parseLong).toArray();
    }
}
