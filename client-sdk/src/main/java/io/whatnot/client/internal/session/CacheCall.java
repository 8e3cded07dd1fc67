package io.whatnot.client.internal.session;

import io.whatnot.client.internal.connection.CallHandler;
import io.whatnot.client.internal.connection.Deadlines;
import io.whatnot.client.internal.connection.PendingCall;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.protocol.v1.V1;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A call of a coherent cache, which the leader may hold for a while. It changes nothing, and fails when its session ends. */
public final class CacheCall extends PendingCall {
    private final SessionKeeper keeper;
    final ClientSession session;
    private final long waitMillis;
    private final Consumer<V1.CacheCall.Builder> content;

    /**
     * @param session one that has opened
     * @param content fills in each attempt
     */
    public CacheCall(
            SessionKeeper keeper,
            ClientSession session,
            long waitMillis,
            Consumer<V1.CacheCall.Builder> content,
            Deadlines deadlines,
            CallHandler handler) {
        super(Priority.URGENT, deadlines, handler);
        this.keeper = keeper;
        this.session = session;
        this.waitMillis = waitMillis;
        this.content = content;
    }

    @Override
    protected @Nullable String kind() {
        return null;
    }

    @Override
    protected void writeTo(V1.Call.Builder message) {
        V1.CacheCall.Builder call =
                V1.CacheCall.newBuilder().setSession(session.id()).setWait(waitMillis);
        content.accept(call);
        message.setCache(call);
    }

    @Override
    protected boolean needsLeader() {
        return true;
    }

    @Override
    protected long holdNanos() {
        return TimeUnit.MILLISECONDS.toNanos(waitMillis);
    }

    @Override
    protected Readiness readiness() {
        return session.attachment.isDone() ? Readiness.READY : Readiness.NOT_YET;
    }

    @Override
    protected Reaction reactTo(Refused refused, boolean notProposed) {
        return keeper.reactionTo(session, refused, notProposed);
    }

    @Override
    public String toString() {
        return "reach the readers of a cache";
    }
}
