package io.whatnot.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.whatnot.core.engine.base.DirectLog;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Request;
import io.whatnot.core.protocol.EntryCodec;
import io.whatnot.core.protocol.RequestCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.FrameListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Every field that a client can send, once left out and once with the largest value that it can hold, in a call that is
 * accepted otherwise. What a node does is what the table in fields.md, beside whatnot.proto, says.
 */
final class ExtremeValuesTest {
    private static final String TITLE = "## What zero, absent and extreme values do";

    /** Calls that are accepted, of each kind there is. {@code ID} stands for the session. */
    private static final List<String> REQUESTS = List.of(
            "open_session { secret { high: 1 low: 2 } ttl: 10000 name: 'x' }",
            "reclaim_session { secret { high: 1 low: 2 } session: 9 epoch: 7 ttl: 10000 name: 'x' mark: 5 held {"
                    + " sequence: 1 owner: 'o' namespace: 'n' targets { path: '/h' } ttl: 10000 label: 'l' token: 3 }"
                    + " outstanding: 2 }",
            "session: ID heartbeat { }",
            "session: ID sequence: 9 mark: 9 ended: 1 owner: 'o' close_session { }",
            "session: ID sequence: 9 create_namespace { namespace: 'new' }",
            "session: ID sequence: 9 drop_namespace { namespace: 'empty' }",
            "session: ID sequence: 9 register { namespace: 'n' path: '/x' lease: 2 }",
            "session: ID sequence: 9 put { namespace: 'n' path: '/a' value { bytes: 'v' content_type: 't' } ttl: 10000"
                    + " lease: 2 condition { if_version: 1 if_mod_revision: ID } }",
            "session: ID sequence: 9 delete { namespace: 'n' path: '/a' lease: 2 condition { if_version: 1"
                    + " if_mod_revision: ID } }",
            "session: ID sequence: 9 register_unique { namespace: 'n' parent: '/a' value { bytes: 'v' } lease: 2"
                    + " ttl: 10000 }",
            "session: ID sequence: 9 transact { namespace: 'n' compares { path: '/a' version: 1 } compares { held {"
                    + " session: ID sequence: 2 } } then { get { path: '/a' } } otherwise { get { path: '/a' } } }",
            "session: ID sequence: 9 owner: 'o' acquire { namespace: 'n' targets { path: '/l' mode: MODE_SHARED } ttl:"
                    + " 10000 wait: 10000 label: 'l' }",
            "session: ID sequence: 9 owner: 'o' acquire { namespace: 'n' targets { path: '/pool' mode: MODE_SHARED"
                    + " slots: 1 } }",
            "session: ID sequence: 9 renew { lease: 2 ttl: 10000 }",
            "session: ID sequence: 9 adopt { lease: 2 }",
            "session: ID sequence: 9 after: 1 deferred_at: 1 release { lease: 2 }",
            "session: ID sequence: 9 cancel { request: 2 }",
            "session: ID sequence: 9 create_pool { namespace: 'n' path: '/p' size: 3 lease: 2 }",
            "session: ID sequence: 9 resize_pool { namespace: 'n' path: '/pool' size: 3 lease: 2 }",
            "session: ID sequence: 9 remove_pool { namespace: 'n' path: '/pool' lease: 2 }",
            "session: ID sequence: 9 set_prune_policy { namespace: 'n' path: '/a' idle_after: 100000 lease: 2 }",
            "session: ID sequence: 9 remove_prune_policy { namespace: 'n' path: '/a' lease: 2 }",
            "session: ID sequence: 9 touch { namespace: 'n' path: '/a' }",
            "session: ID sequence: 9 admin_revoke { session: ID sequence: 2 }",
            "session: ID sequence: 9 admin_end_session { session: ID }",
            "session: ID sequence: 9 admin_drop_namespace { namespace: 'empty' }",
            "session: ID sequence: 9 admin_change_settings { settings { name: 'sessionsMax' value: 1000 } }",
            "session: ID sequence: 9 admin_raise_epoch { epoch: 1 }",
            "session: ID sequence: 9 admin_raise_level {level: " + FeatureLevel.NEWEST + " }",
            "session: ID sequence: 9 admin_switch_deadlock_break { namespace: 'n' on: true }");

    private static final List<String> CALLS = List.of(
            "attach { session: ID secret { high: 5 low: 6 } }",
            "read { min_revision: 1 consistency: CONSISTENCY_SESSION get { namespace: 'n' path: '/a' } }",
            "read { closest { namespace: 'n' path: '/a' } }",
            "read { list { namespace: 'n' path: '/' after: '/' limit: 10 } }",
            "read { list_locks { namespace: 'n' path: '/' limit: 10 } }",
            "read { describe_pool { namespace: 'n' path: '/pool' limit: 10 } }",
            "read { list_waits { namespace: 'n' path: '/' from: 1 to: 2 min_waited: 1 limit: 10 } }",
            "read { list_sessions { after: 1 limit: 10 } }",
            "read { list_pools { namespace: 'n' after: '/' limit: 10 } }",
            "read { trace_session { session: ID after: 1 limit: 10 } }",
            "read { list_prune_policies { namespace: 'n' after: '/' limit: 10 } }");

    private static final List<String> WATCHES = List.of(
            "watch: 1 start { namespace: 'n' path: '/' after: 1 credit: 1000 changes: CHANGE_ADDED }",
            "watch: 1 start { namespace: 'n' path: '/' initial_state: true min_revision: 1 credit: 1000 }");

    private enum Way {
        ABSENT,
        LARGEST
    }

    private static final Pattern NAME = Pattern.compile("`([A-Za-z*]+\\.[a-z_]+)`");
    private static final Pattern CODE =
            Pattern.compile("\\b[A-Z]+_[A-Z_]+\\b|\\bLOCKED\\b|\\bUNSUPPORTED\\b|\\bUNAUTHENTICATED\\b");
    private static final String ACCEPTED = "accepted";

    /** What a node did, by field and way; a code if it refused. */
    private final Map<String, Map<Way, Set<String>>> outcomes = new TreeMap<>();

    /**
     * A row of the table.
     *
     * @param fields as {@code Message.field}; {@code *} for every message
     * @param cells what it says
     */
    private record Row(Set<String> fields, Map<Way, String> cells) {}

    @TestFactory
    Stream<DynamicTest> theTableInTheDocumentSaysWhatANodeDoes() throws IOException {
        REQUESTS.forEach(text -> probe(parse(V1.Request.newBuilder(), text), Node::request));
        CALLS.forEach(text -> probe(parse(V1.Call.newBuilder(), text), Node::call));
        WATCHES.forEach(text -> probe(parse(V1.WatchCall.newBuilder(), text), Node::watch));
        List<Row> rows = rows();
        Set<String> named =
                rows.stream().flatMap(row -> row.fields.stream()).collect(Collectors.toCollection(TreeSet::new));
        Set<String> used = new TreeSet<>();
        List<DynamicTest> tests = new ArrayList<>();
        outcomes.forEach((field, done) -> {
            String name = named.contains(field) ? field : "*" + field.substring(field.indexOf('.'));
            used.add(name);
            tests.add(DynamicTest.dynamicTest(field, () -> {
                assertThat(named).as("the fields in the table").contains(name);
                Row row = rows.stream()
                        .filter(each -> each.fields.contains(name))
                        .findFirst()
                        .orElseThrow();
                done.forEach((way, outcome) -> compare(row.cells.getOrDefault(way, ""), way, outcome));
            }));
        });
        tests.add(DynamicTest.dynamicTest(
                "no row is about nothing", () -> assertThat(used).isEqualTo(named)));
        return tests.stream();
    }

    /** A cell names the codes that come; it begins with one if the value is never accepted. */
    private static void compare(String cell, Way way, Set<String> outcome) {
        Set<String> codes = new TreeSet<>(outcome);
        boolean accepted = codes.remove(ACCEPTED);
        assertThat(CODE.matcher(cell).results().map(MatchResult::group).collect(Collectors.toSet()))
                .as(way + ": " + cell)
                .isEqualTo(codes);
        assertThat(CODE.matcher(cell).lookingAt()).as(way + ": " + cell).isEqualTo(!accepted);
    }

    private static List<Row> rows() throws IOException {
        Path root = Objects.requireNonNull(
                Path.of("").toAbsolutePath().getParent(), "the tests run in a folder of the checkout");
        String page = Files.readString(root.resolve("core/src/main/protobuf/whatnot/v1/fields.md"));
        assertThat(page).contains(TITLE);
        return page.substring(page.indexOf(TITLE) + TITLE.length())
                .lines()
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split(" \\| ?|^\\| ", -1))
                .map(cells -> new Row(
                        NAME.matcher(cells[1])
                                .results()
                                .map(name -> name.group(1))
                                .collect(Collectors.toSet()),
                        Map.of(Way.ABSENT, cells[2], Way.LARGEST, cells[3])))
                .toList();
    }

    private interface Sending {
        String send(Node node, Message message);
    }

    private static Message parse(Message.Builder builder, String text) {
        Node node = new Node();
        try {
            TextFormat.merge(
                    text.replace("if_mod_revision: ID", "if_mod_revision: " + node.modified)
                            .replace("session: ID", "session: " + node.session),
                    builder);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(text, e);
        }
        return builder.build();
    }

    private void probe(Message message, Sending sending) {
        assertThat(sending.send(new Node(), message)).as(message.toString()).isEqualTo(ACCEPTED);
        probe(message, changed -> changed, sending);
    }

    /** Changes each field that the message has, and those of the messages in it. */
    private void probe(Message message, UnaryOperator<Message> around, Sending sending) {
        message.getAllFields().forEach((field, value) -> {
            if (field.getType() == FieldDescriptor.Type.BOOL) {
                return;
            }
            Message without = message.toBuilder().clearField(field).build();
            note(field, Way.ABSENT, sending.send(new Node(), around.apply(without)));
            if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                Message with = with(message, field, 0, largest(field));
                note(field, Way.LARGEST, sending.send(new Node(), around.apply(with)));
                return;
            }
            List<?> inner = field.isRepeated() ? (List<?>) value : List.of(value);
            for (int i = 0; i < inner.size(); i++) {
                int at = i;
                probe((Message) inner.get(i), changed -> around.apply(with(message, field, at, changed)), sending);
            }
        });
    }

    private static Message with(Message message, FieldDescriptor field, int index, Object value) {
        return field.isRepeated()
                ? message.toBuilder().setRepeatedField(field, index, value).build()
                : message.toBuilder().setField(field, value).build();
    }

    private static Object largest(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case LONG -> field.getType() == FieldDescriptor.Type.INT64 ? Long.MAX_VALUE : -1L;
            case INT -> -1;
            case STRING -> "x".repeat(100_000);
            case BYTE_STRING -> ByteString.copyFrom(new byte[2 << 20]);
            case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(99);
            default -> throw new AssertionError(field);
        };
    }

    /** Which command, query or kind of call it is counts as one field, whatever it is. */
    private void note(FieldDescriptor field, Way way, String outcome) {
        OneofDescriptor choice = field.getRealContainingOneof();
        boolean chosen = choice != null && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
        String name = field.getContainingType().getName() + "." + (chosen ? choice.getName() : field.getName());
        outcomes.computeIfAbsent(name, f -> new TreeMap<>())
                .computeIfAbsent(way, w -> new TreeSet<>())
                .add(outcome);
    }

    /** A node by itself, with a session that has a few things. */
    private static final class Node {
        private final Engine engine;
        private final FakeStream<V1.ControlReply> replies = new FakeStream<>();
        private final FrameListener<V1.ControlFrame> control;
        private long calls;
        final long session;
        final long modified;

        Node() {
            engine = new Engine(
                    new Engine.Options("test", "here:1", 500),
                    new DirectLog(),
                    new VirtualScheduler(),
                    Runnable::run,
                    Runnable::run,
                    new EngineTargets.Nowhere());
            engine.start();
            control = engine.control(replies);
            control.frame(V1.ControlFrame.newBuilder()
                    .setHello(V1.Hello.getDefaultInstance())
                    .build());
            session = answer(V1.Call.newBuilder()
                            .setRequest(V1.Request.newBuilder()
                                    .setOpenSession(V1.OpenSession.newBuilder()
                                            .setSecret(V1.Secret.newBuilder()
                                                    .setHigh(5)
                                                    .setLow(6))
                                            .setTtl(3_600_000))
                                    .build()
                                    .toByteString())
                            .build())
                    .getOpened()
                    .getSession();
            modified = set("sequence: 1 put { namespace: 'n' path: '/a' }")
                    .getWritten()
                    .getRevision();
            set("sequence: 2 owner: 'o' acquire { namespace: 'n' targets { path: '/' scope: SCOPE_PREFIX } ttl:"
                    + " 100000 }");
            set("sequence: 3 create_pool { namespace: 'n' path: '/pool' size: 5 lease: 2 }");
            set("sequence: 4 create_namespace { namespace: 'empty' }");
        }

        private V1.Result set(String text) {
            V1.Request.Builder request = V1.Request.newBuilder();
            try {
                TextFormat.merge(text, request);
            } catch (TextFormat.ParseException e) {
                throw new AssertionError(text, e);
            }
            V1.Result result = answer(V1.Call.newBuilder()
                    .setRequest(request.setSession(session).build().toByteString())
                    .build());
            assertThat(result.hasRefused()).as(result.toString()).isFalse();
            return result;
        }

        private V1.Result answer(V1.Call call) {
            long id = ++calls;
            control.frame(V1.ControlFrame.newBuilder()
                    .addCalls(call.toBuilder().setId(id))
                    .build());
            return replies.frames.stream()
                    .flatMap(f -> f.getAnswersList().stream())
                    .filter(a -> a.getId() == id)
                    .findFirst()
                    .map(V1.Answer::getResult)
                    .orElseThrow();
        }

        private static String outcome(V1.Result result) {
            return result.hasRefused() ? result.getRefused().getCode().name() : ACCEPTED;
        }

        String request(Message request) {
            if (((V1.Request) request).hasReclaimSession()) {
                engine.applied(
                        99,
                        ByteString.copyFrom(EntryCodec.encode(
                                1,
                                List.of(RequestCodec.encode(
                                        new Request(0, 0, 0, List.of(), "", new ClusterCommand.Epoch(7, 10_000)))))),
                        null);
            }
            return outcome(answer(
                    V1.Call.newBuilder().setRequest(request.toByteString()).build()));
        }

        String call(Message call) {
            return outcome(answer((V1.Call) call));
        }

        String watch(Message call) {
            FakeStream<V1.WatchReply> told = new FakeStream<>();
            FrameListener<V1.WatchFrame> watches = engine.watch(told);
            watches.frame(V1.WatchFrame.newBuilder()
                    .setHello(V1.Hello.getDefaultInstance())
                    .addCalls((V1.WatchCall) call)
                    .build());
            return told.frames.stream()
                    .filter(V1.WatchReply::hasEnded)
                    .findFirst()
                    .map(r -> r.getEnded().getRefused().getCode().name())
                    .orElse(ACCEPTED);
        }
    }
}
