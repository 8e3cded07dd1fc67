package io.whatnot.node.etcd.oracle;

import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A stream of watches on one server. It sorts the responses by their watch, and forgets how events were grouped. */
final class WatchStream implements AutoCloseable {
    private final Server server;
    private final BlockingQueue<Answer> created = new LinkedBlockingQueue<>();
    private final BlockingQueue<Answer> progress = new LinkedBlockingQueue<>();

    /** For each watch its events, and the response that has cancelled it. */
    private final Map<Long, BlockingQueue<Answer>> watches = new ConcurrentHashMap<>();

    private @Nullable ClientCall<Message, Message> call;
    private Runnable closing = () -> {};
    private volatile @Nullable Answer end;

    WatchStream(Server server) {
        this.server = server;
    }

    /** With JSON, a stream takes only one request. */
    void send(Request request) {
        if (request.json() != null) {
            closing = server.json().open(request, this::receive);
            return;
        }
        if (call == null) {
            var opened = server.grpc()
                    .open(
                            Method.WATCH,
                            reply -> receive(new Answer.Reply(reply)),
                            status -> receive(new Answer.Broken(status.toString())));
            closing = () -> opened.cancel("closed", null);
            call = opened;
        }
        call.sendMessage(request.message());
    }

    private void receive(Answer answer) {
        if (!(answer instanceof Answer.Reply reply && reply.message() instanceof WatchResponse response)) {
            end = answer;
        } else if (response.getCreated()) {
            created.add(answer);
        } else if (response.getCanceled()) {
            queueOf(response.getWatchId()).add(answer);
        } else if (response.getWatchId() == -1) {
            progress.add(answer);
        } else {
            synchronized (this) {
                response.getEventsList()
                        .forEach(event -> queueOf(response.getWatchId()).add(new Answer.Reply(event)));
            }
        }
    }

    private BlockingQueue<Answer> queueOf(long watch) {
        return watches.computeIfAbsent(watch, id -> new LinkedBlockingQueue<>());
    }

    Answer nextCreated() throws InterruptedException {
        return take(created);
    }

    /** The next event of a watch, or its end. */
    Answer next(long watch) throws InterruptedException {
        return take(queueOf(watch));
    }

    Answer nextProgress() throws InterruptedException {
        return take(progress);
    }

    @Nullable
    Answer pollProgress(long millis) throws InterruptedException {
        return progress.poll(millis, TimeUnit.MILLISECONDS);
    }

    /** What has arrived for any watch and was not taken. It has either all events of a response or none. */
    synchronized List<Answer> rest() {
        return Stream.concat(created.stream(), watches.values().stream().flatMap(BlockingQueue::stream))
                .toList();
    }

    private Answer take(BlockingQueue<Answer> queue) throws InterruptedException {
        Answer answer = queue.poll(Server.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        return answer != null ? answer : new Answer.Broken("nothing has come" + (end == null ? "" : " but " + end));
    }

    @Override
    public void close() {
        closing.run();
    }
}
