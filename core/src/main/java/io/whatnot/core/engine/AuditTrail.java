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
 * Tells who did what: every change that this node applies, every request that was refused when it was applied, and who was kept out of
 * this node. Heartbeats and renewals are left out. Values, passwords and secrets are never told.
 *
 * <p>Records are made and taken off the thread that applies. {@link #BATCHES_MAX} entries may wait for that; what comes while as many do is
 * left out, and how many records that were is told where they are missing.
 */
public final class AuditTrail {
    /** The most entries that wait to be told. */
    static final int BATCHES_MAX = 10_000;

    private final Consumer<List<AuditRecord>> records;
    private final Backlog backlog;

    /**
     * @param executor where records are made; runs one thing after the other
     * @param records where they go, all of an entry at once
     */
    public AuditTrail(Executor executor, Consumer<List<AuditRecord>> records) {
        this.records = records;
        this.backlog = new Backlog(executor, BATCHES_MAX, missing -> records.accept(List.of(leftOut(missing))));
    }

    /** Something happened at this node that is not in the log. Never waits. */
    public void tell(AuditRecord record) {
        backlog.add(1, () -> records.accept(List.of(record)));
    }

    /** An entry was applied. Never waits; false if too many wait to be told, and this one is left out. */
    boolean applied(Entry entry, Applied applied) {
        return applied.actors().isEmpty() || backlog.add(applied.actors().size(), () -> tell(entry, applied));
    }

    /** Records are not told. How many is said where they are missing. */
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
