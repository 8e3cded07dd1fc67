package io.whatnot.node.etcd.oracle;

import io.whatnot.node.port.etcd.v3.Event;
import io.whatnot.node.port.etcd.v3.WatchCreateRequest;
import io.whatnot.node.port.etcd.v3.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Opens, compares and ends the watches of a run: several on each of two gRPC streams, and one on each JSON stream. */
final class Watches {
    private static final int GRPC_STREAMS = 2;

    private final Dice dice;
    private final Operands operands;
    private final Revisions revisions;
    private final Supplier<WatchPair> newStream;
    private final List<WatchPair> grpc = new ArrayList<>();
    private final List<WatchPair> json = new ArrayList<>();

    /** A watch of all keys in etcd, which fills the history. */
    private final WatchStream all;

    private final List<Event> history = new ArrayList<>();
    private long historyEnd = 1;

    Watches(Dice dice, Operands operands, Pair pair, Revisions revisions, Tally tally) throws InterruptedException {
        this.dice = dice;
        this.operands = operands;
        this.revisions = revisions;
        newStream = () -> new WatchPair(pair, revisions, tally);
        while (grpc.size() < GRPC_STREAMS) {
            grpc.add(newStream.get());
        }
        all = new WatchStream(pair.etcd());
        all.send(request(WatchCreateRequest.newBuilder().setKey(Span.ZERO).setRangeEnd(Span.ZERO)));
        all.nextCreated();
    }

    void create() throws InterruptedException {
        Span span = operands.span();
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                .setKey(span.key())
                .setRangeEnd(span.end())
                .setStartRevision(start())
                .setPrevKv(dice.oneIn(2))
                .setProgressNotify(dice.oneIn(4))
                .setFragment(dice.oneIn(4))
                .setWatchId(dice.oneIn(4) ? dice.oneOf(1, 2, 3, 7, Long.MAX_VALUE) : 0);
        while (dice.oneIn(4)) {
            watch.addFiltersValue(dice.below(2));
        }
        if (dice.oneIn(4)) {
            json.add(newStream.get());
            json.get(json.size() - 1)
                    .create(new Request(Method.WATCH, request(watch).message(), JsonStyle.draw(dice, Method.WATCH)));
        } else {
            dice.pick(grpc).create(request(watch));
        }
    }

    /** Before the first compaction, etcd takes -1 for the revision of the last one. */
    private long start() {
        long start = dice.oneIn(2) ? 0 : dice.oneIn(8) ? revisions.current() + 1 : operands.revision();
        return revisions.compacted() == 0 ? Math.max(0, start) : start;
    }

    private static Request request(WatchCreateRequest.Builder watch) {
        return Request.grpc(Method.WATCH, WatchRequest.newBuilder().setCreateRequest(watch));
    }

    /** Compares all events so far, and ends most watches. Until the next write or watch, a compaction can't race with any. */
    void catchUp() throws InterruptedException {
        readHistory();
        for (WatchPair stream : json) {
            stream.catchUp(history);
            stream.close();
        }
        json.clear();
        for (int i = 0; i < GRPC_STREAMS; i++) {
            WatchPair stream = grpc.get(i);
            stream.catchUp(history);
            for (long id : stream.ids()) {
                if (!dice.oneIn(3)) {
                    stream.cancel(id);
                }
            }
            if (dice.oneIn(4)) {
                stream.cancel(-2);
            }
            stream.requestProgress();
            if (dice.oneIn(4)) {
                stream.close();
                grpc.set(i, newStream.get());
            }
        }
    }

    private void readHistory() throws InterruptedException {
        history.removeIf(event -> event.getKv().getModRevision() < revisions.compacted());
        while (historyEnd < revisions.current() || !all.rest().isEmpty()) {
            Answer answer = all.next(0);
            if (!(answer instanceof Answer.Reply reply && reply.message() instanceof Event event)) {
                throw new IllegalStateException("etcd's watch of all keys has failed: " + answer);
            }
            history.add(event);
            historyEnd = event.getKv().getModRevision();
        }
    }
}
