package io.whatnot.node.members.elastic.base;

import java.util.OptionalLong;
import java.util.function.Consumer;

/** A problem that may last. It is logged when it changes, and again now and then, but not with each attempt. */
public final class Trouble {
    private static final long CHANGE_MILLIS = 5_000;
    private static final long REPEAT_MILLIS = 60_000;

    private final Loop loop;
    private final Consumer<String> log;
    private volatile String text = "";
    private volatile long dueAt;
    private String logged = "";
    private long loggedAt;

    public Trouble(Loop loop, Consumer<String> log) {
        this.loop = loop;
        this.log = log;
        this.loggedAt = loop.longAgo();
        this.dueAt = loop.longAgo();
    }

    public void is(String problem) {
        text = problem;
        if (loop.now() - loggedAt >= (problem.equals(logged) ? REPEAT_MILLIS : CHANGE_MILLIS)) {
            logged = problem;
            loggedAt = loop.now();
            log.accept(text());
        }
    }

    /** The problem is too young for the log. */
    public void mayBe(String problem) {
        text = problem;
    }

    /** Says when the problem will end by itself, if that is known. It holds also for later texts. */
    public void endsIn(OptionalLong millis) {
        dueAt = loop.now() + millis.orElse(0);
    }

    /** 0 if no end is known. For any thread. */
    public long leftMillis() {
        return Math.max(0, dueAt - loop.now());
    }

    public void isOver() {
        endsIn(OptionalLong.empty());
        text = "";
        logged = "";
    }

    /** Empty if there is none. For any thread. */
    public String text() {
        String problem = text;
        long seconds = (leftMillis() + 999) / 1_000;
        return problem.isEmpty() || seconds == 0 ? problem : problem + ". This wait ends in " + seconds + " s";
    }
}
