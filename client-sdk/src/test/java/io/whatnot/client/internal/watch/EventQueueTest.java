package io.whatnot.client.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.EventMultiplexer.WhenFull;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Token;
import io.whatnot.core.model.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** With KEEP_NEWEST, a subscriber can still tell which leases are held. */
final class EventQueueTest {
    private final EventQueue queue = new EventQueue(100, WhenFull.KEEP_NEWEST);
    private long revision;

    private void add(Change change, long token) {
        Revision at = new Revision(++revision);
        Target target = Target.prefix("/t").shared();
        queue.add(
                at,
                List.of(new WatchEvent(
                        "shop",
                        at,
                        0,
                        target.path(),
                        change,
                        Cause.REQUEST,
                        Actor.CLUSTER,
                        0,
                        null,
                        null,
                        0,
                        new Token(token),
                        target,
                        "")));
    }

    private List<String> takeAll() {
        List<String> taken = new ArrayList<>();
        while (!queue.isEmpty()) {
            queue.takeOldest()
                    .forEach(event -> taken.add(event.change() + " "
                            + Objects.requireNonNull(event.token()).value()));
        }
        return taken;
    }

    @Test
    void theEndOfALeaseCancelsOnlyItsOwnGrant() {
        add(Change.LOCKED, 1);
        add(Change.LOCKED, 2);
        add(Change.LOCKED, 1);
        add(Change.UNLOCKED, 2);
        add(Change.UNLOCKED, 1);

        assertThat(takeAll()).containsExactly("LOCKED 1");
    }

    @Test
    void theEndOfALeaseWhoseGrantWasDeliveredIsKept() {
        add(Change.LOCKED, 1);
        takeAll();

        add(Change.UNLOCKED, 1);
        add(Change.LOCKED, 2);
        add(Change.UNLOCKED, 2);

        assertThat(takeAll()).containsExactly("UNLOCKED 1");
    }
}
