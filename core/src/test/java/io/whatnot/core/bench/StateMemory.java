package io.whatnot.core.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.FeatureLevel;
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
import java.util.Locale;
import java.util.function.IntFunction;

/** Prints how much heap the state takes for each thing in it: {@code scripts/microbench memory}. */
public final class StateMemory {
    private static final int COUNT = 64_000;
    private static final int REQUESTS = 64;
    private static final long HOUR = 3_600_000;

    private final NamespaceStateMachine machine = new NamespaceStateMachine();
    private final long[] sessions = new long[16];
    private final long[] sequences = new long[16];
    private long timeMillis = 1;

    private StateMemory() {
        for (int i = 0; i < sessions.length; i++) {
            sessions[i] = ((Result.Opened) apply(List.of(open(i))).get(0)).session();
        }
    }

    /** Measures one kind after the other, each in a state of its own. */
    public static void main(String[] args) {
        ElementCommand register = new ElementCommand.Register("default", AbsolutePath.parse("/one"), 0);
        print("an answer that is kept", state -> i -> state.request(i, "", 1, register));
        print("an element with a value of 128 bytes", state -> state::put);
        print("a lease of an asynchronous call", state -> i -> state.lock(i, "", "/locks/l" + i, 0));
        print("a lease of a thread", state -> i -> state.lock(i, "thread-" + i, "/locks/l" + i, 0));
        print("a cached lease", state -> i -> state.cache(i, "/locks/l" + i));
        print("a request that waits, 64 for a lock", state -> i -> state.lock(i, "", "/hot/" + i / 64, HOUR));
        print("a session", state -> i -> open(1_000 + i));
    }

    private interface Kind {
        IntFunction<ByteString> of(StateMemory state);
    }

    private static void print(String what, Kind kind) {
        StateMemory state = new StateMemory();
        IntFunction<ByteString> requests = kind.of(state);
        State before = state.machine.state();
        for (int i = 0; i < COUNT; i += REQUESTS) {
            List<ByteString> entry = new ArrayList<>();
            for (int j = i; j < i + REQUESTS; j++) {
                entry.add(requests.apply(j));
            }
            state.apply(entry);
        }
        long counted = state.machine.state().bytes() - before.bytes();
        long used = usedBytes();
        state.machine.restore(before);
        long bytes = used - usedBytes();
        System.out.printf(Locale.ROOT, "%-40s %5d bytes, counted as %5d%n", what, bytes / COUNT, counted / COUNT);
    }

    private static long usedBytes() {
        System.gc();
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private static ByteString open(int number) {
        SessionCommand open = new SessionCommand.Open(new Secret(1, number), HOUR, "client-" + number);
        return RequestCodec.encode(new Request(0, 0, 0, List.of(), "", open));
    }

    private ByteString put(int number) {
        AbsolutePath path = AbsolutePath.parse("/config/service-" + number / 50 + "/instance-" + number);
        Value value = Value.of(new byte[128], "application/json");
        ElementCommand put = new ElementCommand.Put("default", path, value, 0, false, ElementCommand.Condition.NONE, 0);
        return request(number, "", Long.MAX_VALUE, put);
    }

    private ByteString lock(int number, String owner, String path, long waitMillis) {
        LeaseCommand lock = new LeaseCommand.Acquire("default", List.of(Target.element(path)), 0, waitMillis, "");
        return request(number, owner, Long.MAX_VALUE, lock);
    }

    private ByteString cache(int number, String path) {
        LeaseCommand lock = new LeaseCommand.Acquire("default", List.of(Target.element(path)), 0, 0, "", true, 0);
        return request(number, "", Long.MAX_VALUE, lock);
    }

    /** Whose client has the answers below that sequence, and at most all before this one. */
    private ByteString request(int number, String owner, long mark, Command command) {
        int client = number % sessions.length;
        long sequence = ++sequences[client];
        return RequestCodec.encode(
                new Request(sessions[client], sequence, Math.min(mark, sequence), List.of(), owner, command));
    }

    private List<Result> apply(List<ByteString> requests) {
        try {
            List<Result> results = machine.apply(EntryCodec.decode(
                            ByteString.copyFrom(EntryCodec.encode(timeMillis++, requests, FeatureLevel.NEWEST))))
                    .results();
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
