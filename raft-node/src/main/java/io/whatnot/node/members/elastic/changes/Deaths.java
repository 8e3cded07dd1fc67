package io.whatnot.node.members.elastic.changes;

import io.whatnot.core.engine.base.ReplicatedLog.SessionKey;
import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.MemberProcess;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.ThisInstance;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the session of an instance as soon as the platform proves its death. A leader knows the sessions from check-ins,
 * and each instance knows its leader's, so this outlasts terms. A trusted list is no proof here.
 */
public final class Deaths {
    private static final Logger LOG = LoggerFactory.getLogger(Deaths.class);

    private static final long OVERDUE_MILLIS = Controller.CHECK_IN_MILLIS * 5 / 4;

    /** A platform sees the end of a process within this time, unless the machine has failed. */
    private static final long LIKELY_MILLIS = 5_000;

    private static final long SLOW_PAUSE_MILLIS = 2_000;
    private static final long REMEMBER_MILLIS = 120_000;

    /** The platform's few threads must stay free for the record. */
    private static final int INQUIRIES_MAX = 2;

    private final Loop loop;
    private final ThisInstance self;
    private final OtherInstances others;

    /** By {@link MemberProcess#processId}. */
    private final Map<Long, Holder> holders = new HashMap<>();

    private int inquiries;

    /** A process with a session. */
    private final class Holder {
        final MemberProcess process;
        final SessionKey session;
        final long heardAt = loop.now();
        long askedAt = loop.longAgo();
        boolean isAsked;
        boolean isDead;

        Holder(MemberProcess process, SessionKey session) {
            this.process = process;
            this.session = session;
        }

        boolean isDue() {
            long silence = loop.now() - heardAt;
            return !isAsked
                    && silence >= OVERDUE_MILLIS
                    && (silence < LIKELY_MILLIS || loop.now() - askedAt >= SLOW_PAUSE_MILLIS);
        }
    }

    public Deaths(Loop loop, ThisInstance self, OtherInstances others) {
        this.loop = loop;
        this.self = self;
        this.others = others;
    }

    public void heard(Report report) {
        SessionKey session = report.session();
        long processId = report.process().processId();
        if (session == null || report.process().identity().equals(Platform.Identity.UNKNOWN)) {
            return;
        }
        if (holders.remove(processId) == null) {
            holders.values().removeIf(holder -> loop.now() - holder.heardAt > REMEMBER_MILLIS);
        }
        if (holders.size() < CheckIns.INSTANCES_MAX) {
            holders.put(processId, new Holder(report.process(), session));
        }
    }

    boolean isProven(MemberProcess process) {
        Holder holder = holders.get(process.processId());
        return holder != null && holder.isDead;
    }

    /** Only for a leader that serves. */
    void inquire() {
        holders.values().stream()
                .filter(holder -> holder.isDue() && self.seat().hasSession(holder.session))
                .sorted(Comparator.comparingLong((Holder holder) -> holder.askedAt)
                        .thenComparingLong(holder -> -holder.heardAt))
                .toList()
                .forEach(this::inquire);
    }

    private void inquire(Holder holder) {
        if (holder.isDead) {
            self.seat().endSession(holder.session); // the last attempt was not committed
        } else if (inquiries < INQUIRIES_MAX) {
            inquiries++;
            holder.isAsked = true;
            others.fateOf(holder.process).thenAccept(fate -> {
                inquiries--;
                holder.isAsked = false;
                holder.askedAt = loop.now();
                holder.isDead = fate.hasEnded();
                if (holder.isDead && self.hasSeat() && self.seat().hasSession(holder.session)) {
                    LOG.info(
                            "The session of {} ends, with its locks: {}.",
                            holder.process.id().endpoint(),
                            fate.reason());
                    self.seat().endSession(holder.session);
                }
            });
        }
    }
}
