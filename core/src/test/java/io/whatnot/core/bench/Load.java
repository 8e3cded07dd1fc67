package io.whatnot.core.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.EntryCodec;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Log entries as a busy cluster has them, each with 64 requests of 16 sessions, and a state machine that applies them.
 * The entries are made in advance, and every round begins with the same state. So a round does what a node's apply thread does,
 * decode and apply, and does exactly the same each time.
 */
public final class Load {
    /** How many commands a round applies. */
    public static final int COMMANDS = 256 * 64;

    private static final int REQUESTS = 64;
    private static final int SESSIONS = 16;
    private static final int ELEMENTS = 1_000;
    private static final long HOUR = 3_600_000;

    /** What the requests ask for. */
    public enum Kind {
        /** Each worker locks a path of its own and releases it, again and again. */
        LOCKS,
        /** Values of 128 bytes for a thousand elements at depth 3. */
        PUTS,
        /** Sessions are kept alive. */
        HEARTBEATS,
        /** 48 requests of workers that lock and release, 14 puts and 2 heartbeats an entry. */
        MIXED,
        /** 32 locks, for each of which 64 requests wait: holders release, the next is granted, and they wait again. */
        HAND_OVER
    }

    private final NamespaceStateMachine machine = new NamespaceStateMachine();
    private final List<Client> clients = new ArrayList<>();
    private final List<ByteString> entries = new ArrayList<>();
    private final State start;
    private long timeMillis = 1;

    /** A session, whose client has an answer to all it sent in earlier entries. */
    private static final class Client {
        final long session;
        long sequence;
        long mark;

        Client(long session) {
            this.session = session;
        }

        ByteString request(String owner, Command command) {
            sequence++;
            return RequestCodec.encode(new Request(session, sequence, mark, List.of(), owner, command));
        }

        ByteString heartbeat() {
            return RequestCodec.encode(new Request(session, 0, mark, List.of(), "", new SessionCommand.Heartbeat()));
        }
    }

    /** Somebody who locks and releases one path; half of them as a thread does, half as asynchronous calls do. */
    private static final class Worker {
        final Client client;
        final String owner;
        final Target target;
        long lease;

        Worker(Client client, int number, String path) {
            this.client = client;
            this.owner = number % 2 == 0 ? "thread-" + number : "";
            this.target = Target.element(path);
        }

        ByteString lock(long waitMillis) {
            ByteString request =
                    client.request(owner, new LeaseCommand.Acquire("default", List.of(target), 0, waitMillis, ""));
            lease = client.sequence;
            return request;
        }

        ByteString release() {
            ByteString request = client.request("", new LeaseCommand.Release(lease));
            lease = 0;
            return request;
        }

        ByteString lockOrRelease() {
            return lease == 0 ? lock(HOUR) : release();
        }
    }

    /** Makes the entries of one kind. */
    public Load(Kind kind) {
        this(kind, ELEMENTS);
    }

    /** Makes the entries of one kind, for a state with this number of elements, which is a multiple of 1,000. */
    Load(Kind kind, int elements) {
        List<ByteString> opens = new ArrayList<>();
        for (int i = 0; i < SESSIONS; i++) {
            SessionCommand open = new SessionCommand.Open(new Secret(1, i + 1), HOUR, "client-" + i);
            opens.add(RequestCodec.encode(new Request(0, 0, 0, List.of(), "", open)));
        }
        for (Result opened : apply(entry(opens))) {
            clients.add(new Client(((Result.Opened) opened).session()));
        }
        for (int first = 0; first < elements; first += ELEMENTS) {
            apply(entry(
                    IntStream.range(first, first + ELEMENTS).mapToObj(this::put).toList()));
        }
        if (kind == Kind.HAND_OVER) {
            handOver();
        } else {
            plain(kind);
        }
        start = machine.state();
        run();
    }

    private void plain(Kind kind) {
        List<Worker> workers = new ArrayList<>();
        for (int i = 0; i < REQUESTS; i++) {
            workers.add(new Worker(client(i), i, "/bench/worker-" + i));
        }
        List<ByteString> first = new ArrayList<>();
        for (int i = 0; i < REQUESTS; i += 2) {
            first.add(workers.get(i).lock(HOUR));
        }
        apply(entry(first));
        int next = 0;
        for (int i = 0; i < COMMANDS / REQUESTS; i++) {
            List<ByteString> requests = new ArrayList<>();
            for (int j = 0; j < REQUESTS; j++) {
                boolean isPut = kind == Kind.PUTS || (kind == Kind.MIXED && j >= 48 && j < 62);
                boolean isHeartbeat = kind == Kind.HEARTBEATS || (kind == Kind.MIXED && j >= 62);
                requests.add(
                        isPut
                                ? put(next++ * 7 % ELEMENTS)
                                : isHeartbeat
                                        ? client(i + j).heartbeat()
                                        : workers.get(j).lockOrRelease());
            }
            entries.add(entry(requests));
        }
    }

    private void handOver() {
        int locks = REQUESTS / 2;
        int each = 65;
        List<List<Worker>> lines = new ArrayList<>();
        for (int i = 0; i < locks; i++) {
            List<Worker> line = new ArrayList<>();
            List<ByteString> requests = new ArrayList<>();
            for (int j = 0; j < each; j++) {
                Worker worker = new Worker(client(i + j), i * each + j, "/bench/hot-" + i);
                line.add(worker);
                requests.add(worker.lock(HOUR));
            }
            apply(entry(requests));
            lines.add(line);
        }
        for (int i = 0; i < COMMANDS / REQUESTS; i++) {
            List<ByteString> requests = new ArrayList<>();
            for (List<Worker> line : lines) {
                Worker holder = line.get(i % each);
                requests.add(holder.release());
                requests.add(holder.lock(HOUR));
            }
            entries.add(entry(requests));
        }
    }

    private Client client(int number) {
        return clients.get(number % SESSIONS);
    }

    private ByteString put(int element) {
        AbsolutePath path = AbsolutePath.parse("/config/service-" + element / 50 + "/instance-" + element);
        Value value = Value.of(new byte[128], "application/json");
        return client(element)
                .request(
                        "", new ElementCommand.Put("default", path, value, 0, false, ElementCommand.Condition.NONE, 0));
    }

    private ByteString entry(List<ByteString> requests) {
        for (Client client : clients) {
            client.mark = client.sequence + 1;
        }
        return ByteString.copyFrom(EntryCodec.encode(timeMillis++, requests));
    }

    /** Decodes and applies all entries, on the state that is there before the first. */
    public void run() {
        run(state -> {});
    }

    /** Like {@link #run()}, and passes the state after each entry to the observer. */
    void run(Consumer<State> observer) {
        machine.restore(start);
        for (ByteString entry : entries) {
            apply(entry);
            observer.accept(machine.state());
        }
    }

    private List<Result> apply(ByteString entry) {
        try {
            List<Result> results = machine.apply(EntryCodec.decode(entry)).results();
            for (Result result : results) {
                if (result instanceof Result.Refused) {
                    throw new IllegalStateException(result.toString());
                }
            }
            return results;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }
}
