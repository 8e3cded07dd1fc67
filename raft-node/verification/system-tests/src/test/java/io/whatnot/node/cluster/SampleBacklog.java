package io.whatnot.node.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.EntryCodec;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.image.ImageWriter;
import io.whatnot.core.state.lock.CycleSearch;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * A program that stores an image with unfinished work, the log entries that follow it, and the image after them. It runs with the jars of a
 * release. A node finishes such work within milliseconds, so its snapshots rarely have any. This program therefore drives the state
 * machine itself.
 */
final class SampleBacklog {
    static final String FIRST_IMAGE = "first-image.gz";
    static final String LAST_IMAGE = "last-image.gz";

    /** Each entry is a length-delimited {@link BytesValue}. */
    static final String ENTRIES = "entries.gz";

    private static final String NAMESPACE = "shop";
    private static final int MORE_THAN_A_SEARCH = 600;
    private static final int MORE_THAN_TWO_ENTRIES_GRANT = 6_000;
    private static final int MORE_THAN_AN_ENTRY_DELETES = 10_010;

    private final NamespaceStateMachine machine = new NamespaceStateMachine();
    private final List<ByteString> entries = new ArrayList<>();
    private long sequence;

    private SampleBacklog() {
        machine.apply(new Entry(0, List.of(), FeatureLevel.FIFTEENTH));
    }

    /** The only argument is the output directory. */
    public static void main(String[] arguments) throws IOException {
        new SampleBacklog().store(Files.createDirectories(Path.of(arguments[0])));
    }

    private void store(Path directory) throws IOException {
        long session = open("locker");
        queueBehindABackup(session);
        queueInALongCycle(session);
        LeaseId held = lock(session, "writer", Target.element("/read"));
        for (int i = 0; i < MORE_THAN_TWO_ENTRIES_GRANT; i++) {
            lock(session, "", Target.element("/read").shared());
        }
        LeaseId waiting = lock(session, "late writer", Target.element("/read"));
        long closing = openWithEphemerals();
        apply(request(session, "", new LeaseCommand.Release(held.sequence())));
        apply(request(
                closing, "", new SessionCommand.Close())); // this entry also begins the task that the release has left
        writeImage(directory.resolve(FIRST_IMAGE));

        entries.clear();
        while (machine.state().nextDeadlineMillis() <= machine.state().timeMillis()) {
            apply();
        }
        resolveWaits(); // the deadlock
        resolveWaits(); // the overtakers
        LeaseId granted = lock(session, "spared", Target.element("/spared"));
        apply(request(session, "", new AdminCommand.Revoke(granted, true)));
        apply(request(session, "", new AdminCommand.Revoke(waiting, true)));
        try (OutputStream out = compressed(directory.resolve(ENTRIES))) {
            for (ByteString entry : entries) {
                BytesValue.of(entry).writeDelimitedTo(out);
            }
        }
        writeImage(directory.resolve(LAST_IMAGE));
    }

    /** The backup waits for jobs, which wait for workers. So the workers may overtake it, but only the leader's search finds that. */
    private void queueBehindABackup(long session) throws IOException {
        for (int i = 0; i < MORE_THAN_A_SEARCH; i++) {
            lock(session, "job" + i, Target.element("/data/" + i));
        }
        lock(session, "backup", Target.prefix("/data"));
        for (int i = 0; i < 100; i++) {
            lock(session, "worker" + i, Target.element("/tasks/" + i));
            lock(session, "worker" + i, Target.element("/data/out"));
        }
        for (int i = 0; i < 100; i++) {
            lock(session, "job" + i, Target.element("/tasks/" + i));
        }
    }

    private void queueInALongCycle(long session) throws IOException {
        for (int i = 0; i < MORE_THAN_A_SEARCH; i++) {
            lock(session, "owner" + i, Target.element("/cycle/" + i));
        }
        for (int i = 0; i < MORE_THAN_A_SEARCH; i++) {
            lock(session, "owner" + i, Target.element("/cycle/" + (i + 1) % MORE_THAN_A_SEARCH));
        }
    }

    private long openWithEphemerals() throws IOException {
        long session = open("closing");
        for (int i = 0; i < MORE_THAN_AN_ENTRY_DELETES; i++) {
            AbsolutePath path = AbsolutePath.parse("/kept/" + i);
            apply(request(
                    session,
                    "",
                    new ElementCommand.Put(NAMESPACE, path, Value.NONE, 0, true, ElementCommand.Condition.NONE, 0)));
        }
        return session;
    }

    private void resolveWaits() throws IOException {
        for (Command found : CycleSearch.search(machine.state().locks())) {
            apply(withoutSession(found));
        }
    }

    private long open(String name) throws IOException {
        Command open = new SessionCommand.Open(new Secret(1, ++sequence), SampleData.SESSION_TTL.toMillis(), name);
        return ((Result.Opened) apply(withoutSession(open)).getFirst()).session();
    }

    private LeaseId lock(long session, String owner, Target target) throws IOException {
        long waitMillis = SampleData.SESSION_TTL.toMillis();
        apply(request(session, owner, new LeaseCommand.Acquire(NAMESPACE, List.of(target), 0, waitMillis, "")));
        return new LeaseId(session, sequence);
    }

    private Request request(long session, String owner, Command command) {
        sequence++;
        return new Request(session, sequence, sequence, List.of(), owner, command);
    }

    private static Request withoutSession(Command command) {
        return new Request(0, 0, 0, List.of(), "", command);
    }

    private List<Result> apply(Request... requests) throws IOException {
        ByteString entry = ByteString.copyFrom(EntryCodec.encode(
                0, Stream.of(requests).map(RequestCodec::encode).toList()));
        entries.add(entry);
        return machine.apply(EntryCodec.decode(entry)).results();
    }

    private void writeImage(Path file) throws IOException {
        try (OutputStream out = compressed(file)) {
            ImageWriter.write(machine.state(), out);
        }
    }

    private static OutputStream compressed(Path file) throws IOException {
        return new GZIPOutputStream(Files.newOutputStream(file));
    }
}
