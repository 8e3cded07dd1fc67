package io.whatnot.core.engine.keys;

import io.whatnot.core.engine.ManualExecutor;
import io.whatnot.core.model.Result.Refused;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A client of key watches. It gets a line for each message that was flushed, with the revision after an at sign. */
final class RecordingSink implements KeyWatchSink {
    final KeyWatchStream stream;
    final List<List<SharedChange>> parts = new ArrayList<>();
    final List<String> lines = new ArrayList<>();
    boolean fails;

    private final ManualExecutor thread;
    private final List<String> unflushed = new ArrayList<>();
    /** The number of messages that it still takes. */
    private int room = Integer.MAX_VALUE;

    RecordingSink(Function<KeyWatchSink, KeyWatchStream> open, ManualExecutor thread) {
        this.thread = thread;
        this.stream = open.apply(this);
    }

    /** Lets the hub finish, and takes the lines so far. */
    List<String> read() {
        thread.runAll();
        List<String> read = List.copyOf(lines);
        lines.clear();
        return read;
    }

    RecordingSink takes(int messages) {
        room = messages;
        stream.resume();
        return this;
    }

    RecordingSink takesAll() {
        return takes(Integer.MAX_VALUE);
    }

    @Override
    public boolean hasRoom() {
        return room > 0;
    }

    @Override
    public void created(long id, long revision) {
        add(id + " created @" + revision);
    }

    @Override
    public void rejected(Rejection why, String message, long revision) {
        add(why + " @" + revision);
    }

    @Override
    public void changed(long id, KeyWatchRequest request, List<SharedChange> changes, long revision) {
        parts.add(changes);
        add(changes.stream()
                .map(SharedChange::change)
                .map(change -> (change.isDelete() ? "-" : "+") + change.key() + ":" + change.revision())
                .collect(Collectors.joining(" ", id + " ", " @" + revision)));
    }

    @Override
    public void progress(long id, long revision) {
        add(id + " progress @" + revision);
    }

    @Override
    public void compacted(long id, long oldestRevision) {
        add(id + " compacted @" + oldestRevision);
    }

    @Override
    public void cancelled(long id, String reason, long revision) {
        add(id + " cancelled @" + revision + (reason.isEmpty() ? "" : ": " + reason));
    }

    @Override
    public void flush() {
        lines.addAll(unflushed);
        unflushed.clear();
    }

    @Override
    public void ended(Refused why) {
        lines.add(why.code() + ": " + why.message());
    }

    private void add(String line) {
        if (fails) {
            throw new IllegalStateException("planted");
        }
        room--;
        unflushed.add(line);
    }
}
