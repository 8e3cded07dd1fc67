package io.whatnot.core.engine.observe;

import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.state.Applied;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies a node's observers of applied entries and isolates their failures. Observers run outside the state machine:
 * an exception is a bug in that observer and changes no state. All nodes would throw it at the same entry, and again
 * after a restart, so it must stop neither the node nor the other observers.
 *
 * <p>An observer that threw has missed all or part of the entry, so it recovers from the current state. If recovery
 * fails too, it is retried at each later entry. The observer gets no notifications until it has recovered.
 *
 * <p>JVM errors such as OutOfMemoryError are not caught. StackOverflowError is caught: the observer recovers from the
 * state, so its unfinished work does not matter.
 */
public final class Observers {
    private static final Logger LOG = LoggerFactory.getLogger(Observers.class);

    /** A component that is notified of applied entries. */
    public enum Observer {
        WATCHES,
        WAITS,
        CACHES,
        ANSWERS,
        PUSHES,
        STATISTICS,
        QUEUE_LOG,
        AUDIT,
        ACCESS,
        READS,
        KEYS,
        DEADLINES,
        LEADERSHIP
    }

    private final Counters counters;
    private final ObserverFault fault;
    private final Set<Observer> failed = EnumSet.noneOf(Observer.class);

    public Observers(Counters counters, ObserverFault fault) {
        this.counters = counters;
        this.fault = fault;
    }

    /**
     * Notifies one observer of an entry.
     *
     * @param tell notifies the observer
     * @param recover restarts the observer from the state after this entry
     */
    public void tell(Observer observer, long index, Applied applied, Runnable tell, Runnable recover) {
        if (!failed.contains(observer)) {
            try {
                fault.before(observer.name().toLowerCase(Locale.ROOT), applied);
                tell.run();
                return;
            } catch (RuntimeException | AssertionError | StackOverflowError bug) {
                report(observer, index, "failed at", bug);
                failed.add(observer);
            }
        }
        recover(observer, index, recover);
    }

    /** Restarts an observer from the state after the entry at {@code index}. */
    public void recover(Observer observer, long index, Runnable recover) {
        try {
            recover.run();
            failed.remove(observer);
        } catch (RuntimeException | AssertionError | StackOverflowError bug) {
            report(observer, index, "could not start again after", bug);
            failed.add(observer);
        }
    }

    private void report(Observer observer, long index, String what, Throwable bug) {
        counters.count(Counter.OBSERVER_FAILURES);
        LOG.error(
                "bug {}-{}: {} {} entry {}; the node goes on. Please report this",
                observer.name().toLowerCase(Locale.ROOT),
                index,
                observer.name().toLowerCase(Locale.ROOT),
                what,
                index,
                bug);
    }
}
