package io.whatnot.samples.demo;

import java.io.IOException;

/**
 * Two processes lock /alice and /bob in opposite order, so that each waits for the other. Exits with 0 if exactly one of them got a
 * deadlock error, and both were done at the end.
 */
public final class DeadlockDemo {
    private DeadlockDemo() {}

    /** Argument: endpoints. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        System.exit(run(arguments[0]) ? 0 : 1);
    }

    private static boolean run(String endpoints) throws IOException, InterruptedException {
        try (Stage stage = new Stage()) {
            stage.start("one", Transfer.class, endpoints, "one", "/alice", "/bob");
            stage.start("other", Transfer.class, endpoints, "other", "/bob", "/alice");
            stage.await(() -> stage.said("has locked").size() == 2);
            stage.tell("one", "go on");
            stage.tell("other", "go on");
            stage.await(() -> stage.said("is done").size() == 2);
            boolean asItShould = stage.said("gets a deadlock error").size() == 1;
            stage.say(
                    asItShould
                            ? "the cluster has broken the deadlock: one process got an error, and the other continued"
                            : "the cluster has not broken the deadlock as expected");
            return asItShould;
        }
    }
}
