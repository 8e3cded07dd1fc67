package io.whatnot.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyPaths;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Value;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.testing.Seeds;
import io.whatnot.core.testing.Steps;
import io.whatnot.core.testing.TestSize;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** A key namespace as the commands and queries of elements see it. */
final class KeyTreeTest {
    private static final String LONG = "x".repeat(256);
    private static final List<String> PIECES =
            List.of("/", "/", "/", "/", "a", "a", "-", ".", "0", "~", "%", "\0", "\377");

    private final Machine machine = new Machine().found(FeatureLevel.NEWEST);
    private final Client ann = machine.open("ann");

    KeyTreeTest() {
        send(new KeyCommand.Create("n"));
    }

    @Test
    void theViewEqualsATreeThatIsBuiltFromTheKeys(TestInfo test) {
        Seeds.of(test)
                .run(
                        TestSize.of(20, 2_000),
                        (seed, steps) -> new KeyTreeTest().compareWithTree(new Random(seed), steps));
    }

    private void compareWithTree(Random random, Steps steps) {
        Set<AbsolutePath> real = new TreeSet<>(TREE_ORDER);
        Set<AbsolutePath> all = new TreeSet<>(TREE_ORDER);
        for (int i = 0; i < 30; i++) {
            String key = randomKey(random) + (random.nextInt(10) == 0 ? LONG + randomKey(random) : "");
            steps.add(key(key));
            put(key);
            AbsolutePath path = KeyPaths.deciding(key(key));
            if (KeyPaths.pathOf(key(key)) != null) {
                real.add(path);
            }
            for (int depth = 0; depth <= path.depth(); depth++) {
                all.add(path.ancestor(depth));
            }
        }
        for (AbsolutePath parent : all) {
            AbsolutePath after = KeyPaths.deciding(key(randomKey(random)));
            AbsolutePath from = after.startsWith(parent) && random.nextBoolean() ? after : parent;
            List<AbsolutePath> below = all.stream()
                    .filter(path -> path.startsWith(parent) && TREE_ORDER.compare(path, from) > 0)
                    .toList();
            int limit = 1 + random.nextInt(3);
            assertThat(list(parent, true, from, limit).stream().map(ElementView::path))
                    .as("below %s, after %s", parent, from)
                    .containsExactlyElementsOf(
                            below.stream().filter(real::contains).toList());
            assertThat(list(parent, false, from, limit).stream().map(child -> child.path() + " " + child.version()))
                    .as("children of %s, after %s", parent, from)
                    .containsExactlyElementsOf(below.stream()
                            .filter(path -> path.depth() == parent.depth() + 1)
                            .map(path -> path + " " + version(path))
                            .toList());
            assertThat(version(parent) > 0).isEqualTo(parent.isRoot() || real.contains(parent));
        }
        AbsolutePath gone = new ArrayList<>(all).get(random.nextInt(all.size()));
        List<Key> staying = keys().stream()
                .filter(key -> !KeyPaths.deciding(key).startsWith(gone))
                .toList();
        ann.deleteAll(gone.toString());
        assertThat(keys()).as("without %s", gone).isEqualTo(staying);
    }

    @Test
    void theClosestElementIsAKeyOrTheRoot() {
        put("/a", "/a/b/c/d");
        assertThat(closest("/a/b/c")).isEqualTo("/a");
        assertThat(closest("/a/%61/x")).isEqualTo("/a");
        assertThat(closest("/b")).isEqualTo("/");
        Result.NamespaceView view = ((Result.Namespaces) machine.ask(new Query.Namespaces()))
                .namespaces()
                .get(0);
        assertThat(view.elements()).isEqualTo(3);
        assertThat(view.holdsKeys()).isTrue();
    }

    @Test
    void aWriteChangesOneKeyAndNoParent() {
        ann.put("/a/b", "1");
        ann.register("/~/jobs/%FF");
        ann.register("/");
        assertThat(keys()).containsExactly(key("/a/b"), key("jobs/\377"));

        refused(ErrorCode.ELEMENT_EXISTS, ann.put("/a/b", "2", new Condition(true, 0, 0)));
        refused(ErrorCode.CONDITION_FAILED, ann.delete("/a/b", false, new Condition(false, 2, 0)));
        refused(ErrorCode.NO_SUCH_ELEMENT, ann.delete("/a"));
        ann.put("/a", "x".repeat(Value.BYTES_MAX));
        assertThat(ann.delete("/a")).isInstanceOf(Result.Deleted.class);
        assertThat(ann.read("/a/b")).isEqualTo("1");
    }

    @Test
    void aPathThatNoKeyHasCannotBeWritten() {
        assertThat(refused(ErrorCode.INVALID_PATH, ann.put("/100%", "x")))
                .endsWith("the key \"/100%\" has the path /100%25");
        for (String path : List.of("/", "/~", "/%61")) {
            refused(ErrorCode.INVALID_PATH, ann.put(path, "x"));
        }
        refused(ErrorCode.INVALID_PATH, ann.register("/~"));
        refused(ErrorCode.INVALID_PATH, ann.deleteAll("/%61"));
        assertThat(keys()).isEmpty();
    }

    @Test
    void whatKeysLackIsRefused() {
        put("/a");
        List<Result> results = List.of(
                ann.putFor(5_000, "/a", "x"),
                ann.putEphemeral("/a", "x"),
                ann.registerUnique("/a", "x"),
                ann.prunePolicy("/a", 60_000),
                ann.touch("/a"));
        results.forEach(result ->
                assertThat(refused(ErrorCode.UNSUPPORTED, result)).contains("holds the keys", "another namespace"));

        Client other = ann.in("other");
        other.put("/", "a value");
        refused(ErrorCode.UNSUPPORTED, other.send(new NamespaceCommand.CreateForKeys("other")));
        refused(ErrorCode.UNSUPPORTED, other.send(new ElementCommand.PutKey("other", key(LONG), Value.NONE)));
    }

    @Test
    void aLockStopsAllWritersButItsHolder() {
        put("/shop/a");
        Client bob = machine.open("bob");
        ann.lock(Target.prefix("/shop"));
        Client holder = ann.under(ann.last());

        refused(
                ErrorCode.LOCKED,
                send(new KeyCommand.Write("n", "", KeyOperation.Put.of(key("/shop/b"), Value.NONE, 0))));
        refused(ErrorCode.LOCKED, bob.put("/shop/b", "x"));
        refused(ErrorCode.LOCKED, bob.deleteAll("/"));
        refused(ErrorCode.LOCKED, bob.send(new ElementCommand.PutKey("n", key("/shop/" + LONG), Value.NONE)));
        refused(ErrorCode.STALE_TOKEN, holder.put("/other", "x"));
        holder.put("/shop/b", "x");
        bob.createPool("/pool", 1);

        assertThat(bob.tryClaim("/pool", 1)).isInstanceOf(Result.Granted.class);
        assertThat(keys()).containsExactly(key("/shop/a"), key("/shop/b"));
    }

    @Test
    void aTransactionIsOneRevisionOfTheHistoryOrNone() {
        put("/a", "/b/c");
        long before = machine.revision();
        refused(ErrorCode.NO_SUCH_ELEMENT, ann.transact(putting("/a"), deleting("/missing")));
        assertThat(machine.last().keyRevisions()).isEmpty();

        Result result = ann.transact(
                List.of(new Transaction.Compare.VersionIs(path("/a"), 1)),
                List.of(putting("/a"), deleting("/b"), new Transaction.Operation.Get(path("/a"))),
                List.of());

        Result.Found found =
                (Result.Found) ((Result.Transacted) result).results().get(2);
        assertThat(found.element().orElseThrow().version()).isEqualTo(2);
        List<KeyChange> changes = new ArrayList<>();
        space().history().from(before + 1).forEachRemaining(changes::add);
        assertThat(changes).extracting(KeyChange::revision).containsExactly(before + 1, before + 1);
        assertThat(events()).containsExactly("EDITED /a REQUEST ann", "DELETED /b/c REQUEST ann");
    }

    @Test
    void aKeyShowsTheTtlOfItsLeaseUntilAPutTakesItFromThere() {
        send(new KeyCommand.Grant("n", "", 7, 5));
        for (String key : List.of("/a", "/b")) {
            send(new KeyCommand.Write("n", "", KeyOperation.Put.of(key(key), Value.NONE, 7)));
        }
        assertThat(events()).containsExactly("ADDED /b REQUEST an etcd client");
        assertThat(ann.get("/a").orElseThrow().ttlMillis()).isEqualTo(5_000);
        ann.put("/a", "stays");

        machine.pass(5_001);

        assertThat(events()).containsExactly("DELETED /b EXPIRED ");
        assertThat(ann.get("/a").orElseThrow().ttlMillis()).isZero();
    }

    @Test
    void aRecursiveDeleteKeepsToTheLimitOfEvents() {
        put("/a/1", "/a/2", "/a/3");
        ann.set("eventsMax", 2);
        assertThat(refused(ErrorCode.RESOURCE_EXHAUSTED, ann.deleteAll("/a"))).contains("needs 3 events");
        assertThat(keys()).hasSize(3);
    }

    @Test
    void aUserSeesAndWritesOnlyWhatItsRightsAllow() {
        put("/open/a", "/open/secret/b", "/closed/c", LONG);
        machine.controlAccess("root", "bob");
        Client root = machine.openAs("root");
        root.allow("reader", "/open", Right.READ);
        root.deny("reader", "/open/secret", Right.READ);
        root.grant("bob", "reader");

        Result.Page page =
                (Result.Page) machine.askAs("bob", new Query.List("n", path("/"), true, true, path("/"), 10, 0));

        assertThat(page.elements()).extracting(ElementView::path).containsExactly(path("/open/a"));
        refused(ErrorCode.PERMISSION_DENIED, machine.askAs("bob", new Query.KeysWithoutPath("n", Key.EMPTY)));
        refused(ErrorCode.PERMISSION_DENIED, machine.openAs("bob").put("/open/a", "x"));
    }

    /** Parents first, siblings by their bytes, and the keys without a leading slash last. */
    private static final Comparator<AbsolutePath> TREE_ORDER = Comparator.comparing(
                    (AbsolutePath path) -> path.startsWith(KeyPaths.UNROOTED))
            .thenComparing(
                    path -> path.sections().stream().map(KeyPaths::unescape).toArray(byte[][]::new),
                    (a, b) -> Arrays.compare(a, b, Arrays::compareUnsigned));

    private List<ElementView> list(AbsolutePath path, boolean recursive, AbsolutePath from, int limit) {
        List<ElementView> all = new ArrayList<>();
        Result.Page page;
        do {
            AbsolutePath after = all.isEmpty() ? from : all.get(all.size() - 1).path();
            page = (Result.Page) machine.ask(new Query.List("n", path, recursive, true, after, limit, 0));
            all.addAll(page.elements());
        } while (page.more() && all.size() < 1_000);
        return all;
    }

    private long version(AbsolutePath path) {
        return ann.get(path.toString()).map(ElementView::version).orElse(0L);
    }

    private String closest(String path) {
        Result.Found found = (Result.Found) machine.ask(new Query.Closest("n", path(path)));
        return found.element().orElseThrow().path().toString();
    }

    private List<String> events() {
        return machine.last().keyRevisions().stream()
                .flatMap(revision -> revision.events().stream())
                .map(event -> event.change() + " " + event.path() + " " + event.cause() + " "
                        + event.actor().name())
                .toList();
    }

    private KeySpace space() {
        return Objects.requireNonNull(machine.state().keys().space("n"));
    }

    private List<Key> keys() {
        List<Key> keys = new ArrayList<>();
        space().records(KeyRange.ALL).forEachRemaining(record -> keys.add(record.key()));
        return keys;
    }

    private void put(String... keys) {
        for (String key : keys) {
            send(new KeyCommand.Write("n", "", KeyOperation.Put.of(key(key), Value.of("v"), 0)));
        }
    }

    private Result send(KeyCommand command) {
        return machine.send(new Request(0, 0, 0, List.of(), "", command));
    }

    private static Transaction.Operation putting(String path) {
        return new Transaction.Operation.Change(
                new ElementCommand.Put("n", path(path), Value.of("new"), 0, false, Condition.NONE, 0));
    }

    private static Transaction.Operation deleting(String path) {
        return new Transaction.Operation.Change(new ElementCommand.Delete("n", path(path), true, Condition.NONE, 0));
    }

    private static String refused(ErrorCode code, Result result) {
        assertThat(result)
                .isInstanceOfSatisfying(
                        Result.Refused.class,
                        refused ->
                                assertThat(refused.code()).as(refused.message()).isEqualTo(code));
        return ((Result.Refused) result).message();
    }

    private static String randomKey(Random random) {
        StringBuilder key = new StringBuilder(random.nextBoolean() ? "/" : "");
        for (int left = 1 + random.nextInt(5); left > 0; left--) {
            key.append(PIECES.get(random.nextInt(PIECES.size())));
        }
        return key.toString();
    }

    /** One character is one byte. */
    private static Key key(String bytes) {
        return Key.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static AbsolutePath path(String text) {
        return AbsolutePath.parse(text);
    }
}
