package io.whatnot.node.etcd.oracle;

import io.whatnot.node.port.etcd.v3.Event;
import io.whatnot.node.port.etcd.v3.WatchCancelRequest;
import io.whatnot.node.port.etcd.v3.WatchCreateRequest;
import io.whatnot.node.port.etcd.v3.WatchProgressRequest;
import io.whatnot.node.port.etcd.v3.WatchRequest;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** The same stream of watches on both servers. */
final class WatchPair implements AutoCloseable {
    private static final long PROGRESS_REPEAT_MILLIS = 20;

    private static final class Watch {
        final Request request;
        final WatchCreateRequest options;
        final long compacted;

        /** The events from this revision on are not compared yet. */
        long next;

        Watch(Request request, long revision, long compacted) {
            this.request = request;
            this.options = ((WatchRequest) request.message()).getCreateRequest();
            this.compacted = compacted;
            this.next = options.getStartRevision() == 0 ? revision + 1 : options.getStartRevision();
        }

        boolean gets(Event event) {
            var filter = event.getType() == Event.EventType.PUT
                    ? WatchCreateRequest.FilterType.NOPUT
                    : WatchCreateRequest.FilterType.NODELETE;
            return event.getKv().getModRevision() >= next
                    && !options.getFiltersList().contains(filter)
                    && new Span(options.getKey().isEmpty() ? Span.ZERO : options.getKey(), options.getRangeEnd())
                            .contains(event.getKv().getKey());
        }
    }

    private final Pair pair;
    private final Revisions revisions;
    private final Tally tally;
    private final WatchStream etcd;
    private final WatchStream whatnot;
    private final SortedMap<Long, Watch> watches = new TreeMap<>();

    WatchPair(Pair pair, Revisions revisions, Tally tally) {
        this.pair = pair;
        this.revisions = revisions;
        this.tally = tally;
        etcd = new WatchStream(pair.etcd());
        whatnot = new WatchStream(pair.whatnot());
    }

    List<Long> ids() {
        return List.copyOf(watches.keySet());
    }

    void create(Request request) throws InterruptedException {
        send(request);
        Answer answer = etcd.nextCreated();
        pair.compare(request, answer, whatnot.nextCreated());
        var response = (WatchResponse) ((Answer.Reply) answer).message();
        if (!response.getCanceled()) {
            watches.put(response.getWatchId(), new Watch(request, revisions.current(), revisions.compacted()));
        }
    }

    /**
     * Compares the events up to the current revision, and ends the watches that began before the compaction.
     *
     * @param history all events since the compaction. It only says how many events to wait for. A surplus event takes the place
     *     of a later one, or of the answer to a cancellation.
     */
    void catchUp(List<Event> history) throws InterruptedException {
        for (long id : ids()) {
            Watch watch = Objects.requireNonNull(watches.get(id));
            if (watch.next < watch.compacted) {
                pair.compare(watch.request, etcd.next(id), whatnot.next(id));
                cancel(id);
                continue;
            }
            for (Event event : history) {
                if (watch.gets(event)) {
                    compareEvent(watch, etcd.next(id), whatnot.next(id));
                }
            }
            watch.next = Math.max(watch.next, revisions.current() + 1);
        }
    }

    private void compareEvent(Watch watch, Answer theirs, Answer ours) {
        tally.comparedEvent();
        if (theirs instanceof Answer.Reply reply
                && reply.message() instanceof Event event
                && AllowedDifferences.lacksPrevious(event, watch.compacted)
                && ours instanceof Answer.Reply our
                && our.message() instanceof Event ourEvent) {
            pair.compare(
                    watch.request,
                    theirs,
                    new Answer.Reply(ourEvent.toBuilder().clearPrevKv().build()));
        } else {
            pair.compare(watch.request, theirs, ours);
        }
    }

    /** Call it after {@link #catchUp}, because a cancellation may overtake events. An unknown id gets no answer. */
    void cancel(long id) throws InterruptedException {
        Watch watch = watches.remove(id);
        if (watch != null && watch.request.json() != null) {
            return;
        }
        Request request = Request.grpc(
                Method.WATCH,
                WatchRequest.newBuilder()
                        .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)));
        send(request);
        if (watch != null) {
            pair.compare(request + " for " + watch.request, etcd.next(id), whatnot.next(id));
        }
    }

    /** Call it after {@link #catchUp}. Asks only if each release of etcd 3.5 would answer. */
    void requestProgress() throws InterruptedException {
        if (watches.isEmpty()
                || watches.values().stream()
                        .anyMatch(watch -> watch.options.getStartRevision() > revisions.current())) {
            return;
        }
        Request request = Request.grpc(
                Method.WATCH, WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()));
        send(request);
        // etcd drops the request while a watch catches up. A repeated request may be answered late, with an old
        // revision.
        long deadline = System.nanoTime() + Server.PATIENCE.toNanos();
        Answer answer = etcd.pollProgress(PROGRESS_REPEAT_MILLIS);
        while (!(answer instanceof Answer.Reply reply && Messages.revisionOf(reply.message()) == revisions.current())) {
            if (System.nanoTime() - deadline > 0) {
                throw new Difference(request, "no answer", whatnot.nextProgress());
            } else if (answer == null) {
                etcd.send(request);
            }
            answer = etcd.pollProgress(PROGRESS_REPEAT_MILLIS);
        }
        pair.compare(request, answer, whatnot.nextProgress());
    }

    private void send(Request request) {
        tally.sent(request);
        etcd.send(request);
        whatnot.send(request.with(revisions.toWhatnot(request.message())));
    }

    /** Call it after {@link #catchUp}. */
    @Override
    public void close() {
        List<Answer> theirs = etcd.rest();
        List<Answer> ours = whatnot.rest();
        etcd.close();
        whatnot.close();
        if (!theirs.isEmpty() || !ours.isEmpty()) {
            throw new Difference(
                    "surplus responses for "
                            + watches.values().stream()
                                    .map(watch -> watch.request)
                                    .toList(),
                    theirs,
                    ours);
        }
    }
}
