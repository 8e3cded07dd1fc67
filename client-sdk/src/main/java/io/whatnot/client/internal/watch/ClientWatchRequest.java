package io.whatnot.client.internal.watch;

import io.whatnot.client.EventMultiplexer;
import io.whatnot.client.WatchListener;
import io.whatnot.client.WatchRequest;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.EventCodec;
import io.whatnot.core.protocol.v1.V1;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.stream.Stream;

/** An immutable request for a watch: the message that starts it, and its first position. */
public final class ClientWatchRequest implements WatchRequest {
    private final WatchStream watches;
    private final V1.StartWatch spec;
    private final Position first;

    public ClientWatchRequest(WatchStream watches, String namespace, AbsolutePath path) {
        this(watches, V1.StartWatch.newBuilder().setNamespace(namespace).setPath(path.toString()), new Position.Now());
    }

    private ClientWatchRequest(WatchStream watches, V1.StartWatch.Builder spec, Position first) {
        if (spec.getInitialState() && first instanceof Position.After) {
            throw new IllegalArgumentException("a watch starts with the initial state or after a revision, not both");
        }
        this.watches = watches;
        this.spec = spec.build();
        this.first = spec.getInitialState() ? new Position.NeedsState(0) : first;
    }

    @Override
    public WatchRequest recursive() {
        return new ClientWatchRequest(watches, spec.toBuilder().setRecursive(true), first);
    }

    @Override
    public WatchRequest changes(Change... changes) {
        V1.StartWatch.Builder next = spec.toBuilder().clearChanges();
        Stream.of(changes)
                .map(change -> Objects.requireNonNull(change, "changes must not contain null"))
                .filter(change -> change != Change.GAP)
                .distinct()
                .map(EventCodec::encode)
                .forEach(next::addChanges);
        if (next.getChangesCount() == 0 && changes.length > 0) {
            throw new IllegalArgumentException("a watch can't ask only for GAP; name the changes whose gaps you mean");
        }
        return new ClientWatchRequest(watches, next, first);
    }

    @Override
    public WatchRequest initialState() {
        return new ClientWatchRequest(watches, spec.toBuilder().setInitialState(true), first);
    }

    @Override
    public WatchRequest after(Revision revision) {
        long after =
                Objects.requireNonNull(revision, "revision must not be null").value();
        return new ClientWatchRequest(watches, spec.toBuilder().setAfter(after), new Position.After(after));
    }

    @Override
    public WatchRequest previousValues() {
        return new ClientWatchRequest(watches, spec.toBuilder().setPreviousValue(true), first);
    }

    @Override
    public WatchSubscription start(WatchListener listener) {
        ListenerSubscription watch = watches.context.lock().get(() -> {
            ListenerSubscription begun = begin(listener);
            begun.closeUnlessPlaced();
            return begun;
        });
        Errors.awaitUninterruptibly(watch.inPlace);
        return watch;
    }

    @Override
    public void subscribe(Flow.Subscriber<? super WatchEvent> subscriber) {
        Objects.requireNonNull(subscriber, "subscriber must not be null");
        watches.context.lock().run(() -> new PublishedWatch(watches, spec, describe("watch"), first, subscriber));
    }

    @Override
    public WatchSubscription startInBackground(WatchListener listener) {
        return begin(listener);
    }

    private ListenerSubscription begin(WatchListener listener) {
        Objects.requireNonNull(listener, "listener must not be null");
        String own = listener instanceof ClosableListener internal ? internal.description() : null;
        String description = own == null ? describe("watch") : own;
        V1.StartWatch asked = listener instanceof ClosableListener internal && internal.handlesGaps()
                ? spec.toBuilder().setEndsWithNewRights(true).build()
                : spec;
        return watches.context.lock().get(() -> {
            ListenerSubscription user = new ListenerSubscription(watches, asked, description, first, listener);
            ClientSubscription watch = new ClientSubscription(watches, asked, first, description, false, user);
            user.whenClosed(() -> watches.stop(watch));
            watches.start(watch);
            return user;
        });
    }

    @Override
    public EventMultiplexer multiplex() {
        if (first instanceof Position.After) {
            throw new IllegalArgumentException(
                    "the subscribers of a multiplexer start with the current state, so it can't start after a revision");
        }
        return watches.context.lock().get(() -> new MultiplexedWatch(watches, spec, describe("multiplexer")));
    }

    private String describe(String kind) {
        return "the " + kind + " of " + spec.getPath() + " in " + spec.getNamespace();
    }
}
