package io.whatnot.client.internal.connection;

import io.whatnot.client.Consistency;
import io.whatnot.core.model.Query;
import io.whatnot.core.protocol.QueryCodec;
import io.whatnot.core.protocol.v1.V1;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** A query. It needs no session, and may be sent any number of times. */
public final class ReadCall extends PendingCall {
    private final Query query;
    private final V1.Read read;
    private final LongSupplier newestSeen;
    private BooleanSupplier isReady = () -> true;

    /**
     * Prepares a query.
     *
     * @param newestSeen the revision that a node must have for {@link Consistency#SESSION}; asked for each attempt,
     *     because it starts again with a new cluster
     */
    public ReadCall(
            Query query, Consistency consistency, LongSupplier newestSeen, Deadlines deadlines, CallHandler handler) {
        super(Priority.NORMAL, deadlines, handler);
        V1.Read.Builder message = V1.Read.newBuilder()
                .setConsistency(
                        switch (consistency) {
                            case LINEARIZABLE -> V1.Consistency.CONSISTENCY_LINEARIZABLE;
                            case SESSION -> V1.Consistency.CONSISTENCY_SESSION;
                            case NODE -> V1.Consistency.CONSISTENCY_NODE;
                        });
        QueryCodec.put(message, query);
        this.query = query;
        this.read = message.build();
        this.newestSeen = newestSeen;
    }

    /** Holds the query back until a condition is true. It is checked after each frame. */
    public void sendOnlyWhen(BooleanSupplier condition) {
        isReady = condition;
    }

    @Override
    protected Readiness readiness() {
        return isReady.getAsBoolean() ? Readiness.READY : Readiness.NOT_YET;
    }

    @Override
    protected String kind() {
        return read.getQueryCase().name().toLowerCase(Locale.ROOT);
    }

    @Override
    protected void writeTo(V1.Call.Builder message) {
        boolean followsSeen = read.getConsistency() == V1.Consistency.CONSISTENCY_SESSION;
        message.setRead(
                followsSeen
                        ? read.toBuilder()
                                .setMinRevision(newestSeen.getAsLong())
                                .build()
                        : read);
    }

    @Override
    protected boolean needsLeader() {
        return read.getConsistency() == V1.Consistency.CONSISTENCY_LINEARIZABLE;
    }

    @Override
    public String toString() {
        return RequestText.of(query);
    }
}
