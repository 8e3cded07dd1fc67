package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.util.timer.DefaultTimer;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A timer that shares its thread with the other timers of its node. JRaft has one for each role, and runs only that of
 * the current role. It cancels a timer's task before it stops the timer.
 */
final class TimerThread implements Timer {
    private static final class Shared {
        final Timer timer = new DefaultTimer(1, "whatnot-raft-elections-");
        int users;
    }

    private static final Map<String, Shared> OF_NODES = new HashMap<>();

    private final String node;
    private final Shared shared;
    private final AtomicBoolean stopped = new AtomicBoolean();

    /** @param name JRaft's name of the timer, such as {@code JRaft-VoteTimer-<group/host:port>} */
    TimerThread(String name) {
        this.node = name.replaceFirst("^JRaft-\\w+-", "");
        synchronized (OF_NODES) {
            this.shared = OF_NODES.computeIfAbsent(node, absent -> new Shared());
            shared.users++;
        }
    }

    @Override
    public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
        return shared.timer.newTimeout(task, delay, unit);
    }

    @Override
    public Set<Timeout> stop() {
        return !stopped.getAndSet(true) && wasLastUser() ? shared.timer.stop() : Set.of();
    }

    private boolean wasLastUser() {
        synchronized (OF_NODES) {
            return --shared.users == 0 && OF_NODES.remove(node, shared);
        }
    }
}
