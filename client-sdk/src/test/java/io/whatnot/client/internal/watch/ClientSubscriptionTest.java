package io.whatnot.client.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.FakeCluster;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.connection.ClusterView;
import io.whatnot.client.internal.watch.ClientSubscription.Phase;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.v1.V1;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Every input in every phase and position. */
final class ClientSubscriptionTest {
    private enum Input {
        ASK,
        ACCEPTED,
        STATE,
        EVENTS,
        OLD_EVENTS,
        PROGRESS,
        LEAVE,
        RESYNC,
        NEW_CLUSTER,
        END,
        CLOSE
    }

    /**
     * Phase, position and input, then the new phase, the new position and what the sink gets. A star is any value, and
     * "same" the same as before. Nothing happens for a pair that is not listed. A node accepts a watch at revision 6.
     */
    private static final String TRANSITIONS = """
            WAITING *       ASK         > ASKED   same
            ASKED   now     ACCEPTED    > SERVED  after6 progress
            ASKED   after5  ACCEPTED    > SERVED  after6 progress
            ASKED   state5  ACCEPTED    > SERVED  same
            ASKED   state5  STATE       > same    after9 state
            SERVED  state5  STATE       > same    after9 state
            ASKED   now     STATE       > same    same   unreadable
            ASKED   after5  STATE       > same    same   unreadable
            SERVED  after5  STATE       > same    same   unreadable
            ASKED   now     EVENTS      > same    after9 events
            ASKED   after5  EVENTS      > same    after9 events
            SERVED  after5  EVENTS      > same    after9 events
            ASKED   now     OLD_EVENTS  > same    after5 events
            ASKED   state5  EVENTS      > same    same   unreadable
            SERVED  state5  EVENTS      > same    same   unreadable
            ASKED   state5  OLD_EVENTS  > same    same   unreadable
            SERVED  state5  OLD_EVENTS  > same    same   unreadable
            SERVED  after5  PROGRESS    > same    after9 progress
            ASKED   *       LEAVE       > WAITING same
            SERVED  *       LEAVE       > WAITING same
            WAITING after5  RESYNC      > same    state5
            OVER    *       NEW_CLUSTER > same    same
            *       now     NEW_CLUSTER > WAITING same   cluster
            *       *       NEW_CLUSTER > WAITING state0 cluster
            OVER    *       END         > same    same
            *       *       END         > OVER    same   ended
            *       *       CLOSE       > OVER    same
            """;

    private static final Map<String, Position> POSITIONS = Map.of(
            "now", new Position.Now(),
            "after5", new Position.After(5),
            "after6", new Position.After(6),
            "after9", new Position.After(9),
            "state0", new Position.NeedsState(0),
            "state5", new Position.NeedsState(5));

    private final FakeCluster cluster = new FakeCluster("a:1");
    private final ClientContext context =
            new ClientContext(cluster.options(), cluster.clock, Runnable::run, new Random(1));
    private final WatchStream stream = new WatchStream(
            context, cluster, new ClusterView(context, 0), Runnable::run, Long.MAX_VALUE, () -> 0, Runnable::run);
    private final List<String> passedOn = new ArrayList<>();

    @Test
    void eachInputHasItsEffectInEachState() {
        cluster.node("a:1").isNowhere();
        for (Phase phase : Phase.values()) {
            for (String position : List.of("now", "after5", "state5")) {
                if (phase == Phase.SERVED && position.equals("now")) {
                    continue; // a node that accepts a watch names its revision
                }
                for (Input input : Input.values()) {
                    context.lock().run(() -> check(phase, position, input));
                }
            }
        }
    }

    private void check(Phase phase, String position, Input input) {
        ClientSubscription watch = watchIn(phase, POSITIONS.getOrDefault(position, new Position.Now()));
        passedOn.clear();
        try {
            apply(input, watch);
        } catch (IllegalArgumentException e) {
            passedOn.add("unreadable");
        }

        List<String> row = TRANSITIONS
                .lines()
                .map(line -> List.of(line.split(" +")))
                .filter(each -> List.of("*", phase.name()).contains(each.get(0))
                        && List.of("*", position).contains(each.get(1))
                        && each.get(2).equals(input.name()))
                .map(each -> each.subList(4, each.size()))
                .findFirst()
                .orElse(List.of("same", "same"));
        String pair = phase + " " + position + " " + input;
        assertThat(watch.phase().name()).as(pair).isEqualTo(row.get(0).replace("same", phase.name()));
        assertThat(watch.position()).as(pair).isEqualTo(POSITIONS.get(row.get(1).replace("same", position)));
        assertThat(passedOn).as(pair).isEqualTo(row.subList(2, row.size()));
    }

    private ClientSubscription watchIn(Phase phase, Position position) {
        V1.StartWatch spec = V1.StartWatch.getDefaultInstance();
        ClientSubscription watch = new ClientSubscription(stream, spec, position, "the watch", false, new Sink());
        if (phase != Phase.WAITING) {
            apply(Input.ASK, watch);
        }
        if (phase == Phase.SERVED) {
            watch.accepted(5);
        } else if (phase == Phase.OVER) {
            watch.close();
        }
        return watch;
    }

    private void apply(Input input, ClientSubscription watch) {
        switch (input) {
            case ASK -> {
                WatchConnection connection = new WatchConnection(stream, "a:1");
                connection.open(cluster::watch);
                watch.ask(connection, 0);
            }
            case ACCEPTED -> watch.accepted(6);
            case STATE -> watch.state(new WatchState(new Revision(9), List.of(), List.of()), 1, true);
            case EVENTS -> watch.events(new Revision(9), RevisionPart.decode("shop", new Revision(9), List.of()), true);
            case OLD_EVENTS ->
                watch.events(new Revision(5), RevisionPart.decode("shop", new Revision(5), List.of()), true);
            case PROGRESS -> watch.progress(9, Set.of());
            case LEAVE -> watch.leave("the test says so");
            case RESYNC -> watch.resync();
            case NEW_CLUSTER -> watch.newCluster();
            case END -> watch.end(Errors.closed());
            case CLOSE -> watch.close();
        }
    }

    private final class Sink implements WatchSink {
        @Override
        public void onState(WatchState state) {
            passedOn.add("state");
        }

        @Override
        public void onEvents(Revision at, List<WatchEvent> events) {
            passedOn.add("events");
        }

        @Override
        public void onProgress(Revision upTo) {
            passedOn.add("progress");
        }

        @Override
        public void onNewCluster() {
            passedOn.add("cluster");
        }

        @Override
        public void onEnded(WhatnotException why) {
            passedOn.add("ended");
        }

        @Override
        public void onClientClosed() {
            passedOn.add("client");
        }
    }
}
