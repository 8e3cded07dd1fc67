package io.whatnot.node.members.fixed.changes;

import io.whatnot.core.time.Scheduler;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Knows where etcd's clients reach each member. Nodes tell their URL in each WhoRequest and WhoResponse. Only a node that
 * has a URL asks for those of others. It keeps them in memory, also while a member is down.
 */
public final class EtcdUrls {
    /** A member that starts with a URL tells it at once. So this pause only delays the news that a URL has gone. */
    static final long PAUSE_MILLIS = 5_000;

    /** The pause while a member has not answered yet. */
    static final long FIRST_PAUSE_MILLIS = 500;

    private static final Pattern URL = Pattern.compile("https?://[!-~]{1,300}");

    private final String self;
    private final Supplier<List<String>> others;
    private final Consumer<String> ask;
    private final Scheduler scheduler;
    private final Map<String, String> urls = new ConcurrentHashMap<>();
    private volatile String own = "";
    private volatile boolean closed;
    private long askedAllNanos;

    /**
     * @param others the Raft endpoints of the other members
     * @param ask sends a WhoRequest to a Raft endpoint
     */
    EtcdUrls(String self, Supplier<List<String>> others, Consumer<String> ask, Scheduler scheduler) {
        this.self = self;
        this.others = others;
        this.ask = ask;
        this.scheduler = scheduler;
    }

    /** Sets this node's URL, once. */
    public void advertise(String url) {
        own = url;
        askedAllNanos = scheduler.nanoTime();
        scheduler.scheduleStep(0, this::askOthers);
    }

    /** The URL of the member with this Raft endpoint; empty if it has none, or has not told it. */
    public String of(String raft) {
        return raft.equals(self) ? own : urls.getOrDefault(raft, "");
    }

    /** The URL of this node; empty if it has no port for etcd. */
    public String own() {
        return own;
    }

    void heard(String raft, String url) {
        if (!own.isEmpty() && others.get().contains(raft)) {
            urls.put(raft, URL.matcher(url).matches() ? url : "");
        }
    }

    void close() {
        closed = true;
    }

    private void askOthers() {
        if (closed) {
            return;
        }
        List<String> members = others.get();
        urls.keySet().retainAll(members);
        boolean areAllDue = scheduler.nanoTime() - askedAllNanos >= TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);
        if (areAllDue) {
            askedAllNanos = scheduler.nanoTime();
        }
        members.stream().filter(raft -> areAllDue || !urls.containsKey(raft)).forEach(ask);
        scheduler.scheduleStep(FIRST_PAUSE_MILLIS, this::askOthers);
    }
}
