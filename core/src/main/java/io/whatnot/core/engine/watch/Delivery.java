package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.watch.EventHistory.Changes;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends one revision to the matching watches of an index: the live ones, or those of a lane. A watch stays behind if it has no credit,
 * if its connection has no room, or if the budget is spent. So the work and the memory for a revision are bounded, whatever the
 * number of watches. Used by the hub's thread.
 */
final class Delivery {
    /** The watches of one connection that get the same events share their frames. */
    private record Recipient(WatchConnection connection, RevisionFrames frames) {}

    private final OpenWatches watches;
    private final SendWindow window;

    Delivery(OpenWatches watches, SendWindow window) {
        this.watches = watches;
        this.window = window;
    }

    /** Pays for the work for a connection. */
    interface Payer {
        /** Returns false if the work must wait for a later turn. */
        boolean pay(WatchConnection connection, long steps);
    }

    void deliver(WatchIndex index, String namespace, Changes changes, Payer payer) {
        List<WatchIndex.Match> matches = index.matching(namespace, changes.events());
        if (!matches.isEmpty()) {
            send(matches, changes, payer);
        }
        if (changes.dropped()) {
            List<Watch> over = index.all(namespace);
            over.removeIf(watch -> changes.revision() <= watch.cursor);
            Refused why = new Refused(
                    ErrorCode.NO_SUCH_NAMESPACE,
                    "namespace " + namespace + " was dropped at revision " + changes.revision());
            over.forEach(watch -> watches.end(watch, why));
        }
    }

    private void send(List<WatchIndex.Match> matches, Changes changes, Payer payer) {
        Selected selected = new Selected(changes);
        Map<Recipient, List<Watch>> recipients = new LinkedHashMap<>();
        List<Watch> late = new ArrayList<>();
        for (WatchIndex.Match match : matches) {
            WatchConnection connection = match.group().connection();
            if (!payer.pay(connection, cost(match))) {
                late.addAll(match.watches());
                continue;
            }
            RevisionFrames frames = selected.by(match);
            if (frames.isEmpty()) {
                continue;
            }
            List<Watch> served = recipients.computeIfAbsent(new Recipient(connection, frames), _ -> new ArrayList<>());
            for (Watch watch : match.watches()) {
                if (changes.revision() > watch.cursor) {
                    (watch.credit > 0 ? served : late).add(watch);
                }
            }
        }
        recipients.forEach((to, served) -> {
            if (served.isEmpty()) {
                return;
            }
            if (to.frames.weight() <= window.roomFor(to.connection)) {
                to.frames.send(to.connection, served, window);
            } else {
                window.await(to.connection, to.frames.weight());
                late.addAll(served);
            }
        });
        late.forEach(watch -> watches.leaveBehind(watch, changes.revision() - 1));
    }

    /** The steps for a group, if it gets all its candidates in a frame of its own. */
    private static long cost(WatchIndex.Match match) {
        return Budget.FRAME
                + (long) Budget.LOOKUP * match.candidates().size()
                + (long) Budget.STEP * match.watches().size();
    }

    /** The events of a revision for each selection. They are computed when the first group needs them. */
    private static final class Selected {
        private static final Comparator<SharedEvent> IN_ORDER = Comparator.comparingInt(shared -> shared.event.index());

        private final Changes changes;
        private final Map<Selection, RevisionFrames> known = new HashMap<>();

        /** For all selections that match every event, without and with the previous values. */
        private final @Nullable RevisionFrames[] whole = new RevisionFrames[2];

        Selected(Changes changes) {
            this.changes = changes;
        }

        RevisionFrames by(WatchIndex.Match match) {
            return known.computeIfAbsent(match.group().selection(), selection -> select(selection, match.candidates()));
        }

        private RevisionFrames select(Selection selection, WatchIndex.Candidates candidates) {
            List<SharedEvent> events = new ArrayList<>();
            for (WatchIndex.Candidates some = candidates; some != null; some = some.more()) {
                for (SharedEvent shared : some.events()) {
                    if (selection.matches(shared.event)) {
                        events.add(shared);
                    }
                }
            }
            if (candidates.more() != null) {
                events.sort(IN_ORDER);
            }
            if (events.size() < changes.events().size()) {
                return new RevisionFrames(changes.revision(), events, selection.previousValue());
            }
            int kind = selection.previousValue() ? 1 : 0;
            RevisionFrames frames = whole[kind];
            if (frames == null) {
                frames = new RevisionFrames(changes.revision(), events, selection.previousValue());
                whole[kind] = frames;
            }
            return frames;
        }
    }
}
