package io.whatnot.node.members.elastic.base;

import java.util.function.Consumer;

/** A problem that may last. It is logged when it changes, and again now and then, but not with each attempt. */
public final class Trouble {
    private static final long CHANGE_MILLIS = 5_000;
    private static final long REPEAT_MILLIS = 60_000;

    private final Loop loop;
    private final Consumer<String> log;
    private volatile String text = "";
    private String logged = "";
    private long loggedAt;

    public Trouble(Loop loop, Consumer<String> log) {
        this.loop = loop;
        this.log = log;
        this.loggedAt = loop.longAgo();
    }

    public void is(String problem) {
        text = problem;
        if (loop.now() - loggedAt >= (problem.equals(logged) ? REPEAT_MILLIS : CHANGE_MILLIS)) {
            logged = problem;
            loggedAt = loop.now();
            log.accept(problem);
        }
    }

    /** The problem is too young for the log. */
    public void mayBe(String problem) {
        text = problem;
    }

    public void isOver() {
        text = "";
        logged = "";
    }

    /** Empty if there is none. For any thread. */
    public String text() {
        return text;
    }
}
