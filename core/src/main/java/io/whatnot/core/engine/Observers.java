package io.whatnot.core.engine;

import io.whatnot.core.engine.Counters.Counter;
import io.whatnot.core.state.Applied;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the parts of a node that an entry was applied, each by itself. They run beside the state machine: an exception in
 * one of them is a bug of that part and changes no state. All nodes would throw it at the same entry, and after a restart
 * again, so it must stop neither the node nor the other parts.
 *
 * <p>The part that threw has missed the entry, or half of it. So it recovers: it starts again from the state as it is now.
 * If that fails too, it is tried again with each further entry, and the part is told nothing else until then.
 *
 * <p>Errors of the machine, such as an OutOfMemoryError, are not caught. A StackOverflowError is: a part that is called
 * again starts from the state, so what it left half done does not matter.
 */
final class Observers {
    private static final Logger LOG = LoggerFactory.getLogger(Observers.class);

    /** A part that is told of entries. */
    enum Observer {
        WATCHES,
        ANSWERS,
        PUSHES,
        STATISTICS,
        QUEUE_LOG,
        AUDIT,
        ACCESS,
        READS,
        DEADLINES,
        LEADERSHIP
    }

    private final Counters counters;
    private final ObserverFault fault;
    private final Set<Observer> failed = EnumSet.noneOf(Observer.class);

    Observers(Counters counters, ObserverFault fault) {
        this.counters = counters;
        this.fault = fault;
    }

    /**
     * Tells one observer of an entry.
     *
     * @param tell tells it
     * @param recover has it start again from the state after this entry
     */
    void tell(Observer observer, long index, Applied applied, Runnable tell, Runnable recover) {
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

    /** Has an observer start again from the state after that entry. */
    void recover(Observer observer, long index, Runnable recover) {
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
