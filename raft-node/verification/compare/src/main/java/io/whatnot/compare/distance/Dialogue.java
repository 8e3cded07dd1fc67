package io.whatnot.compare.distance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A process that answers each line with a line. */
record Dialogue(Process process, String name) {
    /** This only ends a process that hangs. */
    private static final long ANSWER_MINUTES_MAX = 3;

    String ask(Object request) throws IOException {
        process.outputWriter(UTF_8).append(request + "\n").flush();
        return answer();
    }

    String answer() throws IOException {
        CompletableFuture<Void> waiting = new CompletableFuture<Void>().orTimeout(ANSWER_MINUTES_MAX, TimeUnit.MINUTES);
        CompletableFuture<Void> _ = waiting.exceptionally(late -> {
            process.destroyForcibly();
            return null;
        });
        String answer = process.inputReader(UTF_8).readLine();
        waiting.complete(null);
        if (answer == null) {
            throw new IOException(name + " has failed, or has not answered within " + ANSWER_MINUTES_MAX + " minutes.");
        }
        return answer;
    }

    void stop() {
        process.destroyForcibly().onExit().join();
    }
}
