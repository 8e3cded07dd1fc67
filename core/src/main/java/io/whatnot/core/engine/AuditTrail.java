package io.whatnot.core.engine;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.state.Applied;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Records who did what: every change that this node applies, every request refused when applied, and every client
 * denied access to this node. Heartbeats and renewals are omitted. Values, passwords and secrets are never recorded.
 *
 * <p>Records are built and written outside the apply thread. Up to {@link #BATCHES_MAX} entries can be queued. Further
 * entries are dropped, and a record reports how many records are missing.
 */
public final class AuditTrail {
    /** The maximum number of queued entries. */
    static final int BATCHES_MAX = 10_000;

    private final Consumer<List<AuditRecord>> records;
    private final Backlog backlog;

    /**
     * @param executor builds the records; must run tasks sequentially
     * @param records receives all records of an entry in one call
     */
    public AuditTrail(Executor executor, Consumer<List<AuditRecord>> records) {
        this.records = records;
        this.backlog = new Backlog(executor, BATCHES_MAX, missing -> records.accept(List.of(leftOut(missing))));
    }

    /** Records a local event that is not in the log. Never blocks. */
    public void tell(AuditRecord record) {
        backlog.add(1, () -> records.accept(List.of(record)));
    }

    /** Records an applied entry. Never blocks; returns false if the queue is full and the entry is dropped. */
    boolean applied(Entry entry, Applied applied) {
        return applied.actors().isEmpty() || backlog.add(applied.actors().size(), () -> tell(entry, applied));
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

    private void tell(Entry entry, Applied applied) {
        List<AuditRecord> told = new ArrayList<>();
        for (int i = 0; i < applied.results().size(); i++) {
            Request request = entry.requests().get(i);
            if (request.command() instanceof SessionCommand.Heartbeat
                    || request.command() instanceof LeaseCommand.Renew) {
                continue;
            }
            Result result = applied.results().get(i);
            Refused refused = result instanceof Refused why ? why : null;
            told.add(new AuditRecord(
                    applied.actors().get(i),
                    applied.revision(),
                    request.command().getClass().getSimpleName(),
                    request.command().toString(),
                    refused == null ? AuditRecord.DONE : refused.code().name(),
                    refused == null ? "" : refused.message()));
        }
        if (!told.isEmpty()) {
            records.accept(told);
        }
    }
}
