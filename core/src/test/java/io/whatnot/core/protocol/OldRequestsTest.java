package io.whatnot.core.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.v1.V1;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * What a version once let into the log every later one has to read, or it stops in a rolling upgrade. The file has a request
 * a line: its kind, and its bytes as that version wrote them. Lines are added and never changed;
 * {@code -Dcompatibility.add} adds some for each kind that has none.
 */
class OldRequestsTest {
    private static final Path FILE = Path.of("src/test/resources/compatibility/requests.txt");
    private static final int OF_A_KIND = 12;

    private record Line(String kind, ByteString bytes) {
        static Line parse(String line) {
            int blank = line.indexOf(' ');
            return new Line(
                    line.substring(0, blank),
                    ByteString.copyFrom(Base64.getDecoder().decode(line.substring(blank + 1))));
        }

        static Line of(Request request) {
            return new Line(kindOf(request.command().getClass()), RequestCodec.encode(request));
        }

        @Override
        public String toString() {
            return kind + " " + Base64.getEncoder().encodeToString(bytes.toByteArray());
        }
    }

    private static String kindOf(Class<?> command) {
        return command.getName().substring(command.getPackageName().length() + 1);
    }

    private static List<Line> lines() throws IOException {
        return Files.exists(FILE)
                ? Files.readAllLines(FILE).stream().map(Line::parse).toList()
                : List.of();
    }

    @Test
    void everyRequestThatAnEarlierVersionAcceptedIsStillReadAsTheSame() throws IOException {
        assertThat(lines()).allSatisfy(line -> {
            Request request = RequestCodec.decode(line.bytes);
            assertThat(kindOf(request.command().getClass())).isEqualTo(line.kind);
            assertThat(RequestCodec.encode(request)).isEqualTo(withoutEmptyConditions(line.bytes));
        });
    }

    @Test
    void aClientMayStillSendEveryCommandThatAnEarlierVersionAccepted() throws IOException {
        for (Line line : lines()) {
            Request request = RequestCodec.decode(line.bytes);
            boolean hasNoSecret = request.command() instanceof SessionCommand.Open open
                    && open.secret().equals(new Secret(0, 0));
            if (!hasNoSecret) { // every SDK chooses a random secret
                assertThat(RequestCodec.decodeNew(withoutEmptyConditions(line.bytes)))
                        .isEqualTo(request);
            }
        }
    }

    /** The first versions wrote an empty condition where there is none. It means the same. */
    private static ByteString withoutEmptyConditions(ByteString bytes) throws InvalidProtocolBufferException {
        V1.Request.Builder request = V1.Request.parseFrom(bytes).toBuilder();
        if (request.hasPut()) {
            clean(request.getPutBuilder());
        } else if (request.hasDelete()) {
            clean(request.getDeleteBuilder());
        } else if (request.hasTransact()) {
            V1.Transact.Builder transact = request.getTransactBuilder();
            Stream.concat(transact.getThenBuilderList().stream(), transact.getOtherwiseBuilderList().stream())
                    .forEach(operation -> {
                        if (operation.hasPut()) {
                            clean(operation.getPutBuilder());
                        } else if (operation.hasDelete()) {
                            clean(operation.getDeleteBuilder());
                        }
                    });
        }
        return request.build().toByteString();
    }

    private static void clean(V1.Put.Builder put) {
        if (put.getCondition().equals(V1.Condition.getDefaultInstance())) {
            put.clearCondition();
        }
    }

    private static void clean(V1.Delete.Builder delete) {
        if (delete.getCondition().equals(V1.Condition.getDefaultInstance())) {
            delete.clearCondition();
        }
    }

    @Test
    void thereAreRequestsOfEveryKind() throws IOException {
        Set<String> there = lines().stream().map(Line::kind).collect(Collectors.toSet());
        List<Line> missing = new ArrayList<>();
        for (Class<?> kind : new Generated(0).generators.keySet()) {
            if (Command.class.isAssignableFrom(kind) && !there.contains(kindOf(kind))) {
                for (int seed = 0; seed < OF_A_KIND; seed++) {
                    Generated generated = new Generated(seed);
                    missing.add(Line.of(generated.request((Command) generated.one(kind))));
                }
            }
        }
        if (Boolean.getBoolean("compatibility.add")) {
            if (there.isEmpty()) {
                atTheLimits().forEach(request -> missing.add(Line.of(request)));
            }
            add(missing);
        } else {
            assertThat(missing)
                    .as("run this test once with -Dcompatibility.add=true")
                    .isEmpty();
        }
    }

    private static void add(List<Line> lines) {
        try {
            String before = Files.exists(FILE) ? Files.readString(FILE) : "";
            String more = lines.stream().map(line -> line + "\n").collect(Collectors.joining());
            Files.writeString(FILE, before + more, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As long, as deep, as many and as late as the rules of the first version allow. */
    private static List<Request> atTheLimits() {
        AbsolutePath longest = AbsolutePath.parse(("/" + "é".repeat(127)).repeat(16));
        AbsolutePath deepest = AbsolutePath.parse("/a".repeat(AbsolutePath.DEPTH_MAX));
        String namespace = "0" + "_".repeat(63);
        Value value = Value.of(new byte[] {0}, "t".repeat(Value.CONTENT_TYPE_MAX));
        List<Target> targets = IntStream.range(0, LeaseCommand.NARROW_TARGETS_MAX)
                .mapToObj(i -> new Target(AbsolutePath.parse("/" + i), Scope.PREFIX, Mode.SHARED))
                .toList();
        long most = Long.MAX_VALUE;
        return List.of(
                request(new ElementCommand.Register(namespace, longest, most)),
                request(new ElementCommand.Put(
                        namespace, deepest, value, ElementCommand.TTL_MILLIS_MAX, true, Condition.NONE, most)),
                request(new ElementCommand.Put(
                        "n",
                        deepest,
                        Value.NONE,
                        LeaseCommand.TTL_MILLIS_MIN,
                        false,
                        new Condition(false, most, most),
                        0)),
                request(new LeaseCommand.Acquire(
                        namespace,
                        targets,
                        LeaseCommand.TTL_MILLIS_MAX,
                        LeaseCommand.TTL_MILLIS_MAX,
                        "l".repeat(LeaseCommand.LABEL_MAX))),
                request(new LeaseCommand.Acquire(
                        "n", List.of(Target.claim(longest, Target.SLOTS_MAX)), LeaseCommand.TTL_MILLIS_MIN, 0, "")),
                request(new SessionCommand.Open(
                        new Secret(most, most), SessionCommand.TTL_MILLIS_MAX, "n".repeat(SessionCommand.NAME_MAX))),
                request(new SessionCommand.Open(new Secret(0, 0), SessionCommand.TTL_MILLIS_MIN, "")));
    }

    private static Request request(Command command) {
        boolean opens = command instanceof SessionCommand.Open;
        return opens
                ? new Request(0, 0, 0, List.of(), "", command)
                : new Request(Long.MAX_VALUE, Long.MAX_VALUE, 1, List.of(), "o".repeat(Request.OWNER_MAX), command);
    }
}
