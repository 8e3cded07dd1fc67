package io.whatnot.node.members.elastic.health;

import io.whatnot.node.members.elastic.seat.Host;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a full heap, and a {@code Loop} that hangs after it. An {@link OutOfMemoryError} can leave a lock of JRaft held
 * for ever, and the loop then waits for it, together with the {@link Watchdog}. So this has its own thread, which never
 * calls the node. It counts looks, so a process that stood still is not suspected. Any thread may ask for its findings.
 */
public final class Lookout {
    private static final Logger LOG = LoggerFactory.getLogger(Lookout.class);

    /** For so long after the heap was full, that explains a fault. */
    private static final int SUSPICIOUS_LOOKS = 60;

    /** Twice as long as the loop waits for a damaged replica to stop. */
    private static final int HUNG_LOOKS = 10;

    private static final int BROKEN_LOOKS = 60;

    private static final String DAMAGE = "its heap was full, and since then it has hung for " + BROKEN_LOOKS
            + " s. Restart it, with more heap and with -XX:+ExitOnOutOfMemoryError";

    private final Host host;
    private volatile int exhaustions;
    private volatile int suspiciousLooks;
    private volatile int hungLooks;
    private volatile boolean hasLoopWorked;

    /** A line of the log needs memory, so it is due until it has been written. */
    private boolean isWarningDue;

    public Lookout(Host host) {
        this.host = host;
    }

    /** The loop calls this each second. */
    void loopWorks() {
        hasLoopWorked = true;
    }

    /** Call it each second, and not on the loop. */
    public void look() {
        int suspicious = suspiciousLooks;
        int hung = 0;
        if (hasLoopWorked) {
            hasLoopWorked = false;
            suspiciousLooks = Math.max(0, suspicious - 1);
        } else if (suspicious > 0) {
            hung = hungLooks + 1;
        }
        hungLooks = hung;

        int counted = host.exhaustions();
        if (counted > exhaustions) {
            isWarningDue |= suspicious == 0;
            suspiciousLooks = SUSPICIOUS_LOOKS;
            exhaustions = counted;
        }
        report();
    }

    private void report() {
        if (isWarningDue) {
            LOG.warn("the heap of this process was full. An OutOfMemoryError can break any library, so give it more"
                    + " heap, and start Java with -XX:+ExitOnOutOfMemoryError");
            isWarningDue = false;
        }
        if (hungLooks == HUNG_LOOKS) {
            LOG.error("this instance hangs after a full heap. It sends no heartbeats, so that another can lead");
        } else if (hungLooks > 0 && hungLooks % BROKEN_LOOKS == 0) {
            LOG.error("This instance can't heal itself: {}.", DAMAGE);
        }
    }

    /** See {@link Host#exhaustions}. */
    int exhaustions() {
        return exhaustions;
    }

    /** Whether the heap was full a short time ago. The time in which the loop hangs does not count. */
    boolean isSuspicious() {
        return suspiciousLooks > 0;
    }

    public boolean isLoopHung() {
        return hungLooks >= HUNG_LOOKS;
    }

    /** Why only a restart helps; empty if none is needed. */
    String damage() {
        return hungLooks < BROKEN_LOOKS ? "" : DAMAGE;
    }
}
