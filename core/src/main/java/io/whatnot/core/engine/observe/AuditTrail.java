package io.whatnot.core.engine.observe;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.User;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.QueueEvent;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.rules.Deferrals;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records who did what: every change that this node applies, every request refused when applied, the end of every wait, and every client
 * denied access to this node. Heartbeats and renewals are omitted. Values, passwords and secrets are never recorded.
 *
 * <p>Records are cut to size, queued, and written outside the apply thread. The queue holds only text, because a
 * command or its result can take megabytes. Records beyond {@link #BYTES_MAX} or the {@link AuditQuota} are dropped,
 * and a record reports how many are missing.
 */
public final class AuditTrail {
    /** The most memory that queued records may take. */
    static final int BYTES_MAX = 16 << 20;
    /** The memory that a record takes without its text. */
    private static final int RECORD_BYTES = 256;
    /** The longest details of a successful action, in characters. A transaction names many paths. */
    private static final int DETAILS_MAX = 64_000;
    /** The longest details or message of a refusal, in characters. */
    private static final int REFUSAL_MAX = 500;

    /** The action of the record that ends a wait. */
    private static final String WAIT = "Wait";

    private final AuditQuota quota = new AuditQuota();
    private final Consumer<List<AuditRecord>> records;
    private final Backlog backlog;

    /**
     * @param executor writes the records; must run tasks sequentially
     * @param records receives all records of an entry in one call
     */
    public AuditTrail(Executor executor, Consumer<List<AuditRecord>> records) {
        this.records = records;
        this.backlog = new Backlog(executor, BYTES_MAX, missing -> records.accept(List.of(leftOut(missing))));
    }

    /** Records a local event that is not in the log. Never blocks. */
    public void tell(AuditRecord record) {
        queue(List.of(cut(record)));
    }

    /** Records an applied entry. Never blocks; returns false if any of its records is dropped. */
    public boolean applied(Entry entry, Applied applied, Access access) {
        List<AuditRecord> told = new ArrayList<>();
        boolean isWhole = true;
        // In the entry that enables access control, the requests before that have no sender.
        int first = applied.results().size() - applied.senders().size();
        for (int i = first; i < applied.results().size(); i++) {
            Command command = entry.requests().get(i).command();
            if (command instanceof SessionCommand.Heartbeat
                    || command instanceof LeaseCommand.Renew
                    || command instanceof KeyCommand.KeepAlive
                    || Deferrals.isDeferral(applied.results().get(i))) {
                continue;
            }
            Applied.Sender sender = applied.senders().get(i - first);
            Refused refused = applied.results().get(i) instanceof Refused why ? why : null;
            if (isWithoutRight(sender.actor(), refused, access) && !quota.admits(applied.timeMillis())) {
                leaveOut(1);
                isWhole = false;
                continue;
            }
            told.add(record(
                    sender.actor(),
                    sender.revision(),
                    command,
                    applied.results().get(i)));
        }
        for (QueueEvent event : applied.queueEvents()) {
            if (access.isOn() && event instanceof QueueEvent.WaitEnded ended && ended.wasQueued()) {
                told.add(record(ended, applied.timeMillis()));
            }
        }
        return (told.isEmpty() || queue(told)) && isWhole;
    }

    /** Records a command that the leader has answered without a log entry. Never blocks. */
    public void answered(Actor actor, Command command, Result result, long timeMillis) {
        if (!(result instanceof Refused) || quota.admits(timeMillis)) {
            queue(List.of(record(actor, 0, command, result)));
        } else {
            leaveOut(1);
        }
    }

    private static AuditRecord record(Actor actor, long revision, Command command, Result result) {
        String action = (command instanceof KeyCommand ? "Key" : "")
                + command.getClass().getSimpleName();
        if (result instanceof Result.Keyed keyed && keyed.result() instanceof KeyResult.Problem problem) {
            return cut(new AuditRecord(actor, revision, action, command.toString(), problem.name(), ""));
        }
        if (result instanceof Refused refused) {
            return cut(new AuditRecord(
                    actor, revision, action, command.toString(), refused.code().name(), refused.message()));
        }
        if (result instanceof Result.Queued queued) {
            String message = "request " + queued.id() + " waits in position " + queued.position();
            return cut(new AuditRecord(actor, revision, action, command.toString(), AuditRecord.QUEUED, message));
        }
        return cut(new AuditRecord(actor, revision, action, command.toString(), AuditRecord.DONE, ""));
    }

    private static AuditRecord record(QueueEvent.WaitEnded ended, long timeMillis) {
        WaitingRequest request = ended.request();
        return cut(new AuditRecord(
                ended.actor(),
                ended.revision(),
                WAIT,
                "request " + request.id() + " for " + request.targets() + " in " + request.namespace(),
                ended.outcome().name(),
                "after " + ReadableDuration.ofMillis(timeMillis - request.sinceMillis())));
    }

    /** Counts dropped records, so that the trail reports how many are missing. */
    public void leaveOut(int count) {
        backlog.leaveOut(count);
    }

    private static AuditRecord leftOut(long missing) {
        return new AuditRecord(
                Actor.CLUSTER,
                0,
                "LeftOut",
                missing + " records are missing here: there were more than could be written",
                AuditRecord.DONE,
                "");
    }

    /** Whether the command was denied, or is one that needs no role and was refused or sent by a user without roles. */
    private static boolean isWithoutRight(Actor actor, @Nullable Refused refused, Access access) {
        if (refused != null) {
            return refused.code() == ErrorCode.PERMISSION_DENIED
                    || actor.role().isEmpty()
                    || AuditQuota.hasNoRoles(access, actor.user());
        }
        return actor.role().isEmpty() && !actor.user().isEmpty() && AuditQuota.hasNoRoles(access, actor.user());
    }

    private boolean queue(List<AuditRecord> batch) {
        long bytes = batch.stream().mapToLong(AuditTrail::bytes).sum();
        return backlog.add(batch.size(), bytes, () -> records.accept(batch));
    }

    private static long bytes(AuditRecord record) {
        int characters = record.actor().name().length()
                + record.actor().user().length()
                + record.details().length()
                + record.message().length();
        return RECORD_BYTES + (long) Character.BYTES * characters;
    }

    private static AuditRecord cut(AuditRecord record) {
        Actor actor = record.actor();
        return new AuditRecord(
                new Actor(
                        cut(actor.name(), SessionCommand.NAME_MAX),
                        actor.session(),
                        cut(actor.user(), User.NAME_MAX),
                        actor.role()),
                record.revision(),
                record.action(),
                cut(record.details(), isRefusal(record) ? REFUSAL_MAX : DETAILS_MAX),
                record.outcome(),
                cut(record.message(), REFUSAL_MAX));
    }

    private static boolean isRefusal(AuditRecord record) {
        return !record.outcome().equals(AuditRecord.DONE)
                && !record.outcome().equals(AuditRecord.QUEUED)
                && !record.action().equals(WAIT);
    }

    private static String cut(String text, int lengthMax) {
        if (text.length() <= lengthMax) {
            return text;
        }
        int end = Character.isHighSurrogate(text.charAt(lengthMax - 1)) ? lengthMax - 1 : lengthMax;
        return text.substring(0, end) + "... (" + text.length() + " characters)";
    }
}
