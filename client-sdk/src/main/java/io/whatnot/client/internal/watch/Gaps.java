package io.whatnot.client.internal.watch;

import io.whatnot.client.EventMultiplexer.Subscriber;
import io.whatnot.client.WatchListener;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.v1.V1;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A listener may implement none of the methods that report missed events: a lambda can't. It gets a {@link Change#GAP} instead. */
final class Gaps {
    private Gaps() {}

    static boolean noticesResync(WatchListener listener) {
        return implementsOneOf(listener, Set.of("resynced", "initialState"));
    }

    static boolean countsDropped(Subscriber subscriber) {
        return implementsOneOf(subscriber, Set.of("dropped"));
    }

    private static boolean implementsOneOf(WatchListener listener, Set<String> names) {
        return Stream.of(listener.getClass().getMethods())
                .filter(method -> names.contains(method.getName()))
                .anyMatch(method -> !method.getDeclaringClass().isAssignableFrom(Subscriber.class));
    }

    /** Returns the event of a gap, followed by the events of the revision at which it ends. */
    static List<WatchEvent> before(List<WatchEvent> events, V1.StartWatch watch, Revision at) {
        AbsolutePath path = AbsolutePath.parse(watch.getPath());
        WatchEvent gap = new WatchEvent(
                watch.getNamespace(),
                at,
                0,
                path,
                Change.GAP,
                Cause.EXPIRED,
                Actor.CLUSTER,
                0,
                null,
                null,
                0,
                null,
                null,
                "");
        return Stream.concat(Stream.of(gap), events.stream()).toList();
    }
}
