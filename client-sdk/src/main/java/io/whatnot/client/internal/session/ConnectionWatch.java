package io.whatnot.client.internal.session;

import io.whatnot.client.ConnectionState;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.RestartableTimer;
import io.whatnot.client.internal.callback.Mailbox;
import io.whatnot.core.model.Revision;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells a listener of the changes of the connection's state. It looks at intervals, so that the usual moves to a new leader don't
 * count as outages. Each look also opens a session if there is none. Guarded by the client lock.
 */
public final class ConnectionWatch implements NamespaceManager.Registration {
    private static final long LOOK_MILLIS = 250;

    private final SessionKeeper keeper;
    private final Consumer<ConnectionState> listener;
    private final Mailbox mailbox;
    private final RestartableTimer nextLook;
    private @Nullable ConnectionState told;
    private long lostCount;

    public ConnectionWatch(SessionKeeper keeper, Executor listeners, Consumer<ConnectionState> listener) {
        ClientContext context = keeper.context();
        this.keeper = keeper;
        this.listener = listener;
        this.mailbox = new Mailbox(
                context.logger(ConnectionWatch.class), "the connection", context.lock(), listeners, Revision.NONE);
        this.nextLook = context.timer(this::look);
        this.lostCount = keeper.lostCount();
        nextLook.start(0);
    }

    private void look() {
        if (keeper.isClosed()) {
            return;
        }
        if (keeper.lostCount() != lostCount) {
            lostCount = keeper.lostCount();
            tell(ConnectionState.LOST);
        }
        if (keeper.problem() == null && keeper.sender().isConnected()) {
            tell(ConnectionState.CONNECTED);
        } else if (told == ConnectionState.CONNECTED) {
            tell(ConnectionState.SUSPENDED);
        }
        nextLook.start(LOOK_MILLIS);
    }

    private void tell(ConnectionState state) {
        if (state != told) {
            told = state;
            mailbox.post(() -> mailbox.call(() -> listener.accept(state)));
        }
    }

    @Override
    public void close() {
        mailbox.close();
        keeper.context().lock().run(nextLook::stop);
    }
}
