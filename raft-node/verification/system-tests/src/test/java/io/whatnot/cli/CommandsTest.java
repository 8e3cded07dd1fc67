package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.DeadlockException;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LossReason;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.PoolOption;
import io.whatnot.client.SemaphoreClaim;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Each command against a cluster of three: what it prints, and its exit code. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CommandsTest {
    private static final int DONE = 0;
    private static final int FAILED = 1;
    private static final int WRONG_USAGE = 2;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private SmallCluster cluster;

    @SuppressWarnings("NullAway.Init")
    private NamespaceManager whatnot;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        cluster = new SmallCluster(data, 3);
        whatnot = NamespaceManager.builder().name("test").connect(cluster.endpoints());
        whatnot.namespaces();
    }

    @AfterAll
    void stop() {
        whatnot.close();
        cluster.close();
    }

    // ---- elements

    @Test
    void aTransactionIsReadFromAFileAndDoneWhole() throws IOException {
        Path file = Files.writeString(
                folder.resolve("transaction"),
                "when absent /tx/a\nthen put /tx/a \"one word\"\nthen unique /tx/q\nthen get /tx/a\nelse get /tx/a\n");
        Ran first = run("transact", file.toString());
        assertThat(first.code).as(first.err).isEqualTo(DONE);
        assertThat(first.out)
                .startsWith("then at revision R\nversion 1\n/tx/q/")
                .endsWith("version 1: one word\n");

        assertThat(run("transact", file.toString()))
                .isEqualTo(new Ran(FAILED, "else at revision R\nversion 1: one word\n", ""));
        Files.writeString(file, "then put /tx/b x\n\nthen rm /tx/b\n");
        Ran conflict = run("transact", file.toString());
        assertThat(conflict.code).isEqualTo(WRONG_USAGE);
        assertThat(conflict.err).contains("operations 1 (put /tx/b) and 2 (delete /tx/b)");
        Files.writeString(file, "then put /tx/b x\nthen ls /\n");
        assertThat(run("transact", file.toString()).err).startsWith("line 2: \"ls\" is not an operation");
        assertThat(run("get", "/tx/b").code).isEqualTo(FAILED);
    }

    @Test
    void whatWasPutIsShownByGetListAndTreeAndGoneAfterRemove() {
        assertThat(run("put", "/shop/a", "one")).isEqualTo(new Ran(DONE, "version 1 at revision R\n", ""));
        assertThat(run("put", "/shop/a", "two")).isEqualTo(new Ran(DONE, "version 2 at revision R\n", ""));
        assertThat(run("put", "/shop/a/b", "three").code).isEqualTo(DONE);

        assertThat(run("get", "/shop/a")).isEqualTo(new Ran(DONE, "two\n", ""));
        assertThat(run("get", "--consistency=NODE", "/shop").code).isIn(DONE, FAILED);
        assertThat(run("get", "-l", "/shop/a").out)
                .contains("path        /shop/a\n", "version     2\n", "ttl         none\n", "ephemeral   no\n")
                .contains("bytes       3\n")
                .endsWith("two\n");
        assertThat(run("ls", "/shop").out.replaceAll(" +", " ")).isEqualTo("a v2 3 bytes\n");
        assertThat(run("tree", "/shop").out).isEqualTo("/shop\n  a  two\n    b  three\n");

        assertThat(run("rm", "/shop/a"))
                .satisfies(ran -> assertThat(ran.code).isEqualTo(FAILED))
                .satisfies(ran -> assertThat(ran.err).startsWith("HAS_CHILDREN: "));
        assertThat(run("rm", "/shop/a/b")).isEqualTo(new Ran(DONE, "deleted at revision R\n", ""));
        assertThat(run("rm", "-r", "/shop")).isEqualTo(new Ran(DONE, "2 deleted\n", ""));
        assertThat(run("get", "/shop/a")).isEqualTo(new Ran(FAILED, "", "there is no element at /shop/a\n"));
    }

    @Test
    void aConditionThatDoesNotHoldIsAFailureAndChangesNothing() {
        awaitFounding();
        assertThat(run("put", "--if-present", "/cond", "none").err).startsWith("NO_SUCH_ELEMENT: ");
        assertThat(run("put", "--if-absent", "/cond", "one").code).isEqualTo(DONE);
        assertThat(run("put", "--if-present", "/cond", "one").code).isEqualTo(DONE);
        assertThat(run("put", "--if-absent", "/cond", "two").code).isEqualTo(FAILED);
        assertThat(run("put", "--if-version", "7", "/cond", "two").err).startsWith("CONDITION_FAILED: ");
        assertThat(run("put", "--if-version", "2", "/cond", "three").code).isEqualTo(DONE);
        assertThat(run("get", "/cond").out).isEqualTo("three\n");
    }

    @Test
    void aFilesBytesAreTheValueAndAMissingFileIsAFailureInOneLine() throws IOException {
        Path file = Files.writeString(folder.resolve("value"), "from a file");
        assertThat(run("put", "--file", file.toString(), "/file").code).isEqualTo(DONE);
        assertThat(run("get", "/file").out).isEqualTo("from a file\n");

        Ran missing = run("put", "--file", folder.resolve("none").toString(), "/file");
        assertThat(missing.code).isEqualTo(FAILED);
        assertThat(missing.err)
                .contains(folder.resolve("none").toString(), "no such file")
                .hasLineCount(1);
    }

    @Test
    void getWarnsOfAValueThatItCannotShowAsText() throws IOException {
        Path file = Files.write(folder.resolve("binary"), new byte[] {-1, 0, 1});
        run("put", "--file", file.toString(), "/binary");

        assertThat(run("get", "/binary").err).contains("not UTF-8", "--output json");
    }

    @Test
    void anElementWithATtlSaysSoAndGoes() {
        assertThat(run("put", "--ttl", "0.3", "/brief", "x").code).isEqualTo(DONE);
        assertThat(run("put", "--ttl", "60", "/longer", "x").code).isEqualTo(DONE);
        assertThat(run("get", "-l", "/longer").out).contains("ttl         1 min\n");
        await().until(() -> run("get", "/brief").code == FAILED);
    }

    @Test
    void theNamespaceIsAnOption() {
        assertThat(run("put", "-n", "other", "/only-there", "x").code).isEqualTo(DONE);
        assertThat(run("get", "-n", "other", "/only-there").out).isEqualTo("x\n");
        assertThat(run("get", "/only-there").code).isEqualTo(FAILED);
        assertThat(run("get", "-n", "nowhere", "/a"))
                .as("first use would make the namespace")
                .isEqualTo(new Ran(FAILED, "", "there is no element at /a\n"));
    }

    @Test
    void uniqueChildrenAreRegisteredInOrderAndTheirPathsPrinted() {
        String first = run("register", "--unique", "/queue").out.strip();
        String second = run("register", "--unique", "/queue").out.strip();
        assertThat(first).matches("/queue/[0-9]{19}-0");
        assertThat(second).isGreaterThan(first);
        assertThat(run("register", "/plain").out).isEqualTo("registered at revision R\n");
    }

    @Test
    void whatWasExportedIsImportedIntoAnotherNamespace() {
        Path file = folder.resolve("exported");
        assertThat(run("put", "-n", "moving", "/a/b", "one").code).isEqualTo(DONE);
        assertThat(run("export", "-n", "moving", "--file", file.toString()).err).isEqualTo("2 elements exported\n");
        assertThat(run("import", "-n", "moved", "--file", file.toString()).err).isEqualTo("2 elements imported\n");
        assertThat(run("get", "-n", "moved", "/a/b").out).isEqualTo("one\n");
    }

    @Test
    void anImportNamesTheLineThatIsWrong() throws IOException {
        Path file = Files.writeString(folder.resolve("wrong"), "{\"path\":\"/a\"}\n{\"path\":7}\n");
        Ran ran = run("import", "-n", "wrong", "--file", file.toString());
        assertThat(ran.code).isEqualTo(WRONG_USAGE);
        assertThat(ran.err).contains("line 2: path is not text");
    }

    // ---- administration

    @Test
    void anOperatorOnTheMachineOfAnyNodeMayChangeSettings() {
        long value = 20_000;
        for (String endpoint : cluster.endpoints().split(",", -1)) {
            value++;
            assertThat(runBare("admin", "set", "sessionsMax=" + value, "-c", endpoint).out)
                    .isEqualTo("sessionsMax is " + value + "\n");
            assertThat(runBare("admin", "settings", "-c", endpoint).out.replaceAll(" +", " "))
                    .contains("sessionsMax " + value + " ");
        }
        assertThat(run("admin", "set", "sessionsMax=0").err).contains("INVALID_ARGUMENT", "from 1 to 10000000");
        assertThat(run("admin", "set", "noSuch=1").err).contains("there is no setting \"noSuch\"");
    }

    @Test
    void membersAreListedAndLeadershipIsHandedOverAndWhatCannotBeIsSaid() {
        assertThat(run("member", "list").out.lines())
                .hasSize(4)
                .filteredOn(line -> line.endsWith(" voter"))
                .hasSize(3);
        for (String node : List.of("n2", "n1")) {
            assertThat(run("member", "transfer", node).out).isEqualTo(node + " leads" + System.lineSeparator());
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> run("status").out.lines().anyMatch(line -> line.matches(node + " .* leader .*")));
        }
        assertThat(run("member", "remove", "n9").err).contains("INVALID_ARGUMENT", "\"n9\" is not a member");
        assertThat(run("member", "promote", "n3").code).isZero(); // it is a voter
        assertThat(run("member", "add-learner", "n3").err).contains("n3 is a voter");
    }

    /** A new cluster is at the newest level once all of its nodes are there. */
    private void awaitFounding() {
        String newest = " " + FeatureLevel.NEWEST + "/" + FeatureLevel.NEWEST + " ";
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(
                        () -> assertThat(run("status").out.split(newest, -1)).hasSize(1 + 3));
    }

    @Test
    void endingARecoveryNeedsTheFlagThatNamesTheRisk() {
        assertThat(run("admin", "end-recovery").err).contains("two clients", "--accept-overlapping-locks");
        assertThat(run("admin", "end-recovery").code).isEqualTo(WRONG_USAGE);
        awaitFounding();
        assertThat(run("admin", "end-recovery", "--accept-overlapping-locks").code)
                .isEqualTo(DONE);
    }

    @Test
    void anOperatorRaisesTheFeatureLevelAndSeesInTheStatusWhatNodesSupport() {
        String newest = Integer.toString(FeatureLevel.NEWEST);
        awaitFounding();
        assertThat(run("admin", "level", newest).out).isEqualTo("the feature level is " + newest + "\n");

        Ran beyond = run("admin", "level", Integer.toString(FeatureLevel.NEWEST + 1));
        assertThat(beyond.code).isEqualTo(FAILED);
        assertThat(beyond.err).startsWith("UNSUPPORTED: ").contains("n", "supports levels up to " + newest);
        assertThat(run("admin", "level", "1").err).contains("INVALID_ARGUMENT", "can't go back to level");
        assertThat(run("admin", "level", "up").code).isEqualTo(WRONG_USAGE);
    }

    @Test
    void aPolicyIsSetShownAndTakenAwayAndElementsAreTouched() throws Exception {
        awaitFounding();
        assertThat(run("register", "/carts/7").code).isEqualTo(DONE);
        assertThat(run("prune", "/carts", "--idle-after", "12h", "--retain-values"))
                .isEqualTo(new Ran(DONE, "", ""));
        assertThat(run("get", "-l", "/carts/7").out)
                .contains("pruned      after 12 h idle, by /carts, unless it holds a value; idle for ");
        assertThat(run("policies").out).isEqualTo("/carts  after 12 h idle, unless it holds a value\n");
        assertThat(run("prune", "/carts/7", "--never").code).isEqualTo(DONE);
        assertThat(run("policies").out).contains("\n/carts/7  never\n");
        assertThat(run("get", "-l", "/carts/7").out).contains("pruned      never, by /carts/7\n");
        assertThat(run("prune", "/carts/7", "--remove").code).isEqualTo(DONE);
        assertThat(run("prune", "/carts", "--remove").code).isEqualTo(DONE);
        assertThat(run("get", "-l", "/carts/7").out).contains("pruned      never\n");
        assertThat(run("policies")).isEqualTo(new Ran(DONE, "nothing is pruned in namespace default\n", ""));
        assertThat(run("policies", "/carts").code).isEqualTo(WRONG_USAGE);
        assertThat(run("touch", "/carts/7")).isEqualTo(new Ran(DONE, "", ""));
        assertThat(run("touch", "/carts/8").err).startsWith("NO_SUCH_ELEMENT: ");

        assertThat(run("prune", "/carts").code).isEqualTo(WRONG_USAGE);
        assertThat(run("prune", "/carts", "--never", "--remove").code).isEqualTo(WRONG_USAGE);
        assertThat(run("prune", "/carts", "--never", "--retain-values").code).isEqualTo(WRONG_USAGE);
        assertThat(run("prune", "/carts", "--idle-after", "soon").err).contains("\"soon\" is not a duration");
        assertThat(run("prune", "/carts", "--idle-after", "367d").code).isEqualTo(WRONG_USAGE);
    }

    @Test
    void aPoolIsMadeShownResizedAndRemovedAndCommandsRunWhileSlotsAreClaimed() throws Exception {
        awaitFounding();
        assertThat(run("register", "/quota").code).isEqualTo(DONE);
        assertThat(run("pool", "show", "/quota")).isEqualTo(new Ran(FAILED, "", "no pool serves /quota\n"));
        assertThat(run("pool", "create", "/quota", "0").code).isEqualTo(WRONG_USAGE);
        assertThat(run("pool", "create", "--prefix", "/quota", "3")).isEqualTo(new Ran(DONE, "", ""));
        assertThat(run("pool", "create", "/quota", "3").err).startsWith("POOL_EXISTS: ");

        assertThat(run("claim", "/quota/pdf", "--slots", "2", "--", "sh", "-c", "exit $((WHATNOT_TOKEN > 0 ? 7 : 8))")
                        .code)
                .isEqualTo(7);
        assertThat(run("claim", "/quota", "--slots", "4", "--", "true").err).startsWith("CLAIM_TOO_LARGE: ");
        SemaphoreClaim held = whatnot.namespace("default")
                .pool("/quota/eu")
                .claim(3)
                .label("nightly")
                .acquire();
        assertThat(run("claim", "/quota", "--wait", "0", "--", "true").code).isEqualTo(75);
        assertThat(run("pool", "show", "/quota/pdf").out)
                .startsWith("/quota and below  3 of 3 slots in use by 1 claims, 0 wait\n")
                .contains("holds    " + held.id() + "  3 slots at /quota/eu of pool /quota  test", "\"nightly\"");
        assertThat(run("leases", "/quota").out).contains("3 slots at /quota/eu of pool /quota");

        assertThat(run("pool", "resize", "/quota", "5").code).isEqualTo(DONE);
        assertThat(run("pool", "show", "/quota").out).contains("3 of 5 slots");
        assertThat(run("pool", "create", "--purge", "/quota", "1").code).isEqualTo(DONE);
        assertThat(held.lost().get(10, TimeUnit.SECONDS)).isEqualTo(LossReason.REVOKED);
        assertThat(run("pool", "remove", "/quota").code).isEqualTo(DONE);
        assertThat(run("pool", "remove", "/quota").err).startsWith("NO_SUCH_POOL: ");
    }

    @Test
    void anOperatorRevokesLeasesEndsSessionsAndDropsNamespaces() throws Exception {
        try (NamespaceManager victim = NamespaceManager.builder().name("victim").connect(cluster.endpoints())) {
            LeaseContext revoked = victim.namespace("taken").lease("/a").acquire();
            LeaseId id = whatnot.namespace("taken")
                    .locks("/a", Scope.ELEMENT)
                    .held()
                    .get(0)
                    .id();
            assertThat(run("admin", "revoke", id.toString()).out).isEqualTo("revoked " + id + "\n");
            assertThat(revoked.lost().get(30, TimeUnit.SECONDS)).isEqualTo(LossReason.REVOKED);
            assertThat(run("admin", "revoke", id.toString()).err).startsWith("LEASE_LOST: ");
            assertThat(run("admin", "revoke", "x").code).isEqualTo(WRONG_USAGE);

            LeaseContext dropped = victim.namespace("taken").lease("/a").acquire();
            assertThat(run("admin", "drop", "taken").out).isEqualTo("dropped taken\n");
            assertThat(dropped.lost().get(30, TimeUnit.SECONDS)).isEqualTo(LossReason.REVOKED);

            LeaseContext ended = victim.namespace("taken").lease("/a").acquire();
            assertThat(run("admin", "end-session", Long.toString(id.session())).code)
                    .isEqualTo(DONE);
            assertThat(ended.lost().get(30, TimeUnit.SECONDS)).isIn(LossReason.REVOKED, LossReason.SESSION_ENDED);
        }
    }

    @Test
    void anOperatorLeavesTheDeadlocksOfANamespaceAloneAndCutsThemAgain() throws Exception {
        awaitFounding();
        whatnot.createNamespace("knots");
        assertThat(run("admin", "namespace", "knots").out).contains("deadlock break on");
        assertThat(run("admin", "namespace", "knots", "--deadlock-break", "off").out)
                .startsWith("knots  1 elements, created at revision ")
                .endsWith(", deadlock break off\n");
        Namespace knots = whatnot.namespace("knots");
        LeaseContext b = knots.lease("/b").owner("y").acquire();
        try (LeaseContext a = knots.lease("/a").owner("x").acquire()) {
            CompletableFuture<LeaseContext> older = knots.lease("/b").owner("x").acquireAsync();
            await().until(() -> knots.locks("/b", Scope.ELEMENT).waiting().size() == 1);
            CompletableFuture<LeaseContext> younger =
                    knots.lease("/a").owner("y").acquireAsync();
            await().until(() -> knots.locks("/a", Scope.ELEMENT).waiting().size() == 1);
            assertThat(younger).isNotDone();

            String session = Long.toString(
                    knots.locks("/a", Scope.ELEMENT).held().get(0).id().session());
            assertThat(run("session", session).out)
                    .contains("4 leases and requests", "  knots  /a  for ", "  knots  /b  for ", "in place 1")
                    .contains(" of test (" + session + "), which holds /b");
            assertThat(run("sessions").out)
                    .startsWith("session ")
                    .containsPattern("\n" + session + " +2 +2 +0 +[0-9.]+ m?s  test\n");
            assertThat(run("sessions", "--output", "json").out)
                    .contains("\"session\":" + session, "\"leases\":2,\"waiting\":2");
            assertThat(run("session", "--consistency", "NODE", "--dot", session).out)
                    .startsWith("digraph waits {")
                    .contains("held as /a", "held as /b");

            assertThat(run("admin", "namespace", "knots", "--deadlock-break", "on").out)
                    .contains("deadlock break on");
            assertThatThrownBy(() -> younger.get(10, TimeUnit.SECONDS)).hasCauseInstanceOf(DeadlockException.class);
            assertThat(older).isNotDone();
            b.close();
            older.get(10, TimeUnit.SECONDS).close();
            assertThat(a.isHeld()).isTrue();
        }
        assertThat(run("admin", "namespace", "nowhere").err).isEqualTo("there is no namespace nowhere\n");
        assertThat(run("admin", "namespace", "nowhere", "--deadlock-break", "off").err)
                .startsWith("NO_SUCH_NAMESPACE: ");
        assertThat(run("admin", "namespace", "knots", "--deadlock-break", "perhaps").code)
                .isEqualTo(WRONG_USAGE);
        assertThat(run("session", "99999999").err).startsWith("INVALID_ARGUMENT: there is no session 99999999");
        assertThat(run("session", "0").code).isEqualTo(WRONG_USAGE);
    }

    // ---- status, watch, listings, bench

    @Test
    void statusShowsEveryNodeAndWhoLeads() {
        Ran ran = run("status");
        assertThat(ran.code).isEqualTo(DONE);
        assertThat(ran.out).hasLineCount(4).contains("n1 ", "n2 ", "n3 ", " leader ", " follower ", "sessions ");
        assertThat(run("status", "-v").out)
                .contains("requests_received", "connections_cut_off", "process_start_millis", "log_entries");
    }

    @Test
    void watchPrintsTheStateAndThenTheEventsAndEndsAfterSoMany() throws Exception {
        run("put", "/watched/a", "one");
        StringWriter out = new StringWriter();
        CompletableFuture<Integer> code = CompletableFuture.supplyAsync(() -> Whatnot.run(
                new PrintWriter(out, true),
                new PrintWriter(new StringWriter()),
                List.of("watch", "-c", cluster.endpoints(), "-r", "--state", "--events", "3", "/watched")));
        await().until(() -> out.toString().contains("is        /watched/a  one"));
        run("put", "/watched/a", "two");
        try (LeaseContext lease =
                whatnot.namespace("default").lease("/watched/b").acquire()) {
            assertThat(lease.isHeld()).isTrue();
        }
        assertThat(code.get(10, TimeUnit.SECONDS)).isEqualTo(DONE);
        assertThat(out.toString().lines().map(line -> line.strip().split(" +", 3)[1]))
                .containsSubsequence("is", "EDITED", "LOCKED", "UNLOCKED");
        assertThat(out.toString()).contains("/watched/a  two", "token ", "by test");
    }

    @Test
    void aWatchAfterRevisionZeroPrintsEarlierChangesWithTheirPreviousValues() throws Exception {
        run("put", "-n", "replayed", "/a", "old");
        run("put", "-n", "replayed", "/a", "new");
        Ran ran = CompletableFuture.supplyAsync(
                        () -> run("watch", "-n", "replayed", "--after", "0", "--previous", "--events", "2", "/a"))
                .get(30, TimeUnit.SECONDS);
        assertThat(ran.out).containsSubsequence("ADDED     /a  old  by", "EDITED    /a  new  (before: old)  by");
    }

    @Test
    void aWatchEndsAfterItsLastEventAlsoInTheMiddleOfARevision() throws Exception {
        run("put", "-n", "counted", "/a/b/c", "x");
        Ran ran = CompletableFuture.supplyAsync(
                        () -> run("watch", "-n", "counted", "--after", "0", "--events", "1", "-r", "/a"))
                .get(30, TimeUnit.SECONDS);
        assertThat(ran.out.lines()).singleElement().asString().contains("ADDED     /a ");
    }

    @Test
    void aWatchWarnsOnlyIfItLeavesOutEventsOfItsLastRevision() throws Exception {
        run("put", "-n", "cut", "/a/b/c", "x");
        Ran cut = CompletableFuture.supplyAsync(
                        () -> run("watch", "-n", "cut", "--after", "0", "--events", "2", "-r", "/a"))
                .get(30, TimeUnit.SECONDS);
        assertThat(cut.err).contains("--events has left out 1 of the 3 events of revision", "--after ");
        Ran whole = CompletableFuture.supplyAsync(
                        () -> run("watch", "-n", "cut", "--after", "0", "--events", "3", "-r", "/a"))
                .get(30, TimeUnit.SECONDS);
        assertThat(whole.err).isEmpty();
    }

    @Test
    void listingAMissingElementFailsButListingAnEmptyOneDoesNot() {
        for (String command : List.of("ls", "tree")) {
            assertThat(run(command, "-n", "never-used", "/").code).isEqualTo(DONE);
            run("register", "/empty");
            assertThat(run(command, "/empty").code).isEqualTo(DONE);
            assertThat(run(command, "/emtpy")).isEqualTo(new Ran(FAILED, "", "there is no element at /emtpy\n"));
        }
    }

    @Test
    void aValueWithSeveralLinesTakesOneLineInAWatchAndInATree() throws Exception {
        run("put", "-n", "lines", "/a", "one\ntwo");
        Ran ran = CompletableFuture.supplyAsync(
                        () -> run("watch", "-n", "lines", "--after", "0", "--events", "1", "/a"))
                .get(30, TimeUnit.SECONDS);
        assertThat(ran.out.lines()).singleElement().asString().contains("one\\ntwo");
        assertThat(run("tree", "-n", "lines", "/").out).contains("a  one…");
    }

    @Test
    void aWatchRefusesANegativeRevisionAndZeroEvents() {
        assertThat(run("watch", "--after=-1").err).contains("--after is -1, but must be at least 0");
        assertThat(run("watch", "--events=0").err).contains("--events is 0, but must be at least 1");
    }

    @Test
    void aWatchWhoseNamespaceIsDroppedSaysSoAndFails() throws Exception {
        run("put", "-n", "doomed", "/a", "x");
        StringWriter out = new StringWriter();
        CompletableFuture<Integer> code = CompletableFuture.supplyAsync(() -> Whatnot.run(
                new PrintWriter(out, true),
                new PrintWriter(new StringWriter()),
                List.of("watch", "-c", cluster.endpoints(), "-n", "doomed", "--state", "/a")));
        await().until(() -> out.toString().contains("is        /a"));
        whatnot.dropNamespace("doomed");
        assertThat(code.get(10, TimeUnit.SECONDS)).isEqualTo(FAILED);
        assertThat(out.toString()).contains("the watch has ended: NO_SUCH_NAMESPACE");
    }

    @Test
    void leasesAndQueueShowWhoHoldsAndWhoWaitsBehindWhom() throws Exception {
        whatnot.namespace("default").put("/listed", Value.of("x"));
        assertThat(run("leases", "/listed"))
                .isEqualTo(new Ran(DONE, "nothing is locked at or below /listed in namespace default\n", ""));
        assertThat(run("queue", "/listed"))
                .isEqualTo(new Ran(
                        DONE,
                        "no lease or waiting request on /listed in namespace default; --prefix also shows those below it\n",
                        ""));
        try (LeaseContext lease = whatnot.namespace("default")
                .lease("/listed")
                .label("nightly run")
                .acquire()) {
            CompletableFuture<Object> queued = new CompletableFuture<>();
            CompletableFuture<LeaseContext> waiting = whatnot.namespace("default")
                    .lease("/listed")
                    .onQueued(queued::complete)
                    .acquireAsync();
            queued.get(10, TimeUnit.SECONDS);
            assertThat(run("leases", "/").out)
                    .contains("holds    " + lease.id() + "  /listed  test", "for ", " s left", "\"nightly run\"");
            assertThat(run("queue", "/listed").out)
                    .contains("holds    ", "waits    ", "behind " + lease.id() + " of test", "which holds /listed")
                    .hasLineCount(3);
            lease.releaseAsync().get(10, TimeUnit.SECONDS);
            waiting.get(10, TimeUnit.SECONDS).close();
        }
    }

    @Test
    void theListingsMarkACachedLease() throws Exception {
        LeaseContext use = whatnot.namespace("kept").lease("/a").cached().acquire();
        use.close();

        assertThat(run("leases", "-n", "kept").out).endsWith(" left, cached\n");
        assertThat(run("leases", "-n", "kept", "--output=json").out).contains("\"caching\":\"CACHED\"");
        assertThat(run("top", "-n", "kept", "--once").out).contains("/a, cached");
        assertThat(run("session", String.valueOf(use.id().session())).out).contains(" left, cached");

        whatnot.namespace("kept").lease("/a").owner("recaller").acquire().close();
    }

    @Test
    void whyNamesTheHolderOfAPrefixAboveAJobThatWaited() throws Exception {
        Namespace namespace = whatnot.namespace("default");
        assertThat(run("why", "/past").out).contains(" at /past in namespace default since ", "Times are in ");
        LeaseContext holder = namespace.lease("/past").prefix().label("reindex").acquire();
        CompletableFuture<Object> queued = new CompletableFuture<>();
        CompletableFuture<LeaseContext> job = namespace
                .lease("/past/invoice")
                .label("bill")
                .onQueued(queued::complete)
                .acquireAsync();
        queued.get(30, TimeUnit.SECONDS);
        assertThat(run("queue", "/past").err).contains("starts again with each heartbeat");
        holder.close();
        job.get(30, TimeUnit.SECONDS).close();

        String why;
        do { // the node that answers may not have applied the grant yet
            why = run("why", "/past/invoice", "--at", "1s", "--around", "1h").out;
        } while (!why.contains("and then got it"));
        assertThat(why).contains("\"bill\" waited ", "\"reindex\" held /past/**, a prefix above it", "released it");
        assertThat(run("why", "/past", "--at", "1d").out).contains("No wait is known", "at another time:");
        assertThat(run("why", "/past", "--output=json").out).contains("\"label\":\"reindex\"");
        assertThat(run("why", "--at", "10").code).isEqualTo(WRONG_USAGE);
        String before = Long.toString(holder.token().value() - 1);
        assertThat(run("watch", "--time", "--labels", "--after", before, "--events", "1", "/past").out)
                .containsPattern("^\\d{4}-\\d\\d-\\d\\dT.* LOCKED .* \"reindex\"  by ");
        try (var _ = whatnot.namespace("timed").lease("/held").acquire()) {
            assertThat(run("watch", "-n", "timed", "--state", "--time", "--events", "1", "/held").out)
                    .containsPattern("^\\d{4}-\\d\\d-\\d\\dT.* LOCKED +/held");
        }
    }

    @Test
    @Tag("thorough")
    void benchStormTellsWhatManyRequestsForOnePathDoToAnother() {
        Ran ran = run("bench", "storm", "--requests", "200", "--sessions", "2", "--seconds", "0.5");
        assertThat(ran.code).as(ran.err).isEqualTo(DONE);
        assertThat(ran.out.lines().map(line -> line.strip().split(" +", -1)[0]))
                .containsExactly("phase", "before", "storm", "waiting", "leaving", "after", "refused:");
        String[] waiting = ran.out
                .lines()
                .filter(line -> line.startsWith("waiting"))
                .findFirst()
                .orElseThrow()
                .split(" +", -1);
        assertThat(waiting[6]).as("errors").isEqualTo("0");
        assertThat(Long.parseLong(waiting[7])).as("most that waited").isGreaterThanOrEqualTo(200);
        assertThat(ran.out).contains("refused: none (of the storm's 200 requests). The holder kept its lock.");
    }

    // ---- lock

    @Test
    void lockRunsTheCommandWithTheTokenAndReleasesWhenItHasEnded() throws Exception {
        Path token = folder.resolve("token");
        long before = tokenOf("/locked");
        Ran ran = run("lock", "/locked", "--", "sh", "-c", "echo $WHATNOT_TOKEN > " + token);
        assertThat(ran).isEqualTo(new Ran(DONE, "", ""));
        assertThat(Long.parseLong(Files.readString(token).strip())).isGreaterThan(before);
        assertThat(tokenOf("/locked"))
                .isGreaterThan(Long.parseLong(Files.readString(token).strip()));
    }

    private long tokenOf(String path) throws InterruptedException {
        try (LeaseContext lease = whatnot.namespace("default").lease(path).acquire()) {
            return lease.token().value();
        }
    }

    @Test
    void optionsBehindTheCommandToRunBelongToThatCommand() throws Exception {
        Path seen = folder.resolve("seen");
        String print = "printf '%s\\n' \"$@\" > " + seen;
        List<String> options = List.of("-n", "1", "--", "-c", "nowhere", "--wait", "0", "@file", "--help", "lock");
        for (String separator : List.of("", "--")) {
            for (String holding : List.of("lock", "claim")) {
                whatnot.namespace("own").pool("/own").create(1, PoolOption.PURGE);
                List<String> all = new ArrayList<>(List.of(holding, "-n", "own", "/own", "--label", "x"));
                if (!separator.isEmpty()) {
                    all.add(separator);
                }
                all.addAll(List.of("sh", "-c", print, "sh"));
                all.addAll(options);
                assertThat(run(all.toArray(String[]::new))).isEqualTo(new Ran(DONE, "", ""));
                assertThat(Files.readAllLines(seen)).isEqualTo(options);
                Files.delete(seen);
            }
        }
        assertThat(whatnot.namespaces()).extracting(Result.NamespaceView::name).doesNotContain("1");
    }

    @Test
    void theOptionsOfTheConnectionStandBeforeOrAfterTheCommand() {
        String endpoints = cluster.endpoints();
        assertThat(runBare("-n", "where", "-c", endpoints, "--timeout", "60", "put", "/a", "before").code)
                .isEqualTo(DONE);
        assertThat(runBare("get", "/a", "-n", "where", "-c", endpoints, "--timeout=60").out)
                .isEqualTo("before\n");
        assertThat(runBare("-c", endpoints, "pool", "-n", "where", "create", "/a", "2").code)
                .isEqualTo(DONE);
        assertThat(runBare("-c", endpoints, "pool", "show", "/a", "-n", "where").out)
                .startsWith("/a  ");
        Ran twice = runBare("-c", endpoints, "-n", "where", "get", "-n", "elsewhere", "/a");
        assertThat(twice.code).as("one of them would be ignored").isEqualTo(WRONG_USAGE);
    }

    @Test
    void lockEndsWithTheCommandsExitCode() {
        assertThat(run("lock", "/code", "--", "sh", "-c", "exit 42").code).isEqualTo(42);
        Ran none = run("lock", "/code", "--", "no-such-command-anywhere");
        assertThat(none.code).isEqualTo(127);
        assertThat(none.err).contains("no-such-command-anywhere").hasLineCount(1);
    }

    @Test
    void lockThatIsNotToBeHadInTimeRunsNothingAndSaysBehindWhom() throws Exception {
        Path file = folder.resolve("never");
        try (LeaseContext lease = whatnot.namespace("default").lease("/busy").acquire()) {
            assertThat(lease.isHeld()).isTrue();
            Ran ran = run("lock", "--wait", "0", "/busy", "--", "touch", file.toString());
            assertThat(ran.code).isEqualTo(75);
            assertThat(ran.err).contains("LOCK_TIMEOUT");
            ran = run("lock", "--wait", "1", "/busy", "--", "touch", file.toString());
            assertThat(ran.code).isEqualTo(75);
            assertThat(ran.err).contains("waiting, number 1 behind [" + lease.id() + " of test");
        }
        assertThat(file).doesNotExist();
    }

    @Test
    void aSharedLockIsHeldWithOthersAndAPrefixLockCoversWhatIsBelow() throws Exception {
        try (LeaseContext shared =
                whatnot.namespace("default").lease("/both").shared().acquire()) {
            assertThat(shared.isHeld()).isTrue();
            assertThat(run("lock", "--wait", "0", "--shared", "/both", "--", "true").code)
                    .isEqualTo(DONE);
            assertThat(run("lock", "--wait", "0", "/both", "--", "true").code).isEqualTo(75);
        }
        try (LeaseContext below = whatnot.namespace("default").lease("/p/q").acquire()) {
            assertThat(below.isHeld()).isTrue();
            assertThat(run("lock", "--wait", "0", "--prefix", "/p", "--", "true").code)
                    .isEqualTo(75);
            assertThat(run("lock", "--wait", "0", "/p", "--", "true").code).isEqualTo(DONE);
        }
    }

    @Test
    void topShowsFirstTheLockThatMostWaitFor() throws Exception {
        try (LeaseContext quiet = whatnot.namespace("top").lease("/quiet").acquire();
                LeaseContext busy =
                        whatnot.namespace("top").lease("/busy").label("import").acquire()) {
            CompletableFuture<LeaseContext> waiting =
                    whatnot.namespace("top").lease("/busy").acquireAsync();
            await().until(() -> !whatnot.namespace("top")
                    .locks("/busy", Scope.ELEMENT)
                    .waiting()
                    .isEmpty());

            assertThat(run("top", "-n", "top", "--once").out)
                    .contains("2 held, 1 waiting")
                    .containsSubsequence("1 ", "/busy", "test", "import", "0 ", "/quiet");
            assertThat(run("top", "-n", "top").out)
                    .as("not on a terminal")
                    .contains("/busy")
                    .doesNotContain("\u001b");
            assertThat(run("top", "-n", "top", "--once", "/quiet").out)
                    .contains("1 held, 0 waiting")
                    .doesNotContain("/busy");
            try (LeaseContext wide = whatnot.namespace("top")
                    .lease("/" + "w".repeat(60))
                    .label("wide")
                    .acquire()) {
                List<String> lines =
                        run("top", "-n", "top", "--once").out.lines().toList();
                assertThat(List.of(lines.get(3).indexOf("import"), lines.get(5).indexOf("wide")))
                        .containsOnly(lines.get(2).indexOf("label"));
                assertThat(wide.isHeld()).isTrue();
            }

            waiting.cancel(true);
            assertThat(quiet.isHeld() && busy.isHeld()).isTrue();
        }
    }

    @Test
    void controlCharactersDoNotReachTheTerminalUnlessAValueIsAskedFor() {
        run("put", "/escape/a", "\u001b[31mred");

        assertThat(run("tree", "/escape").out).contains("\\x1B[31mred").doesNotContain("\u001b");
        assertThat(run("get", "/escape/a").out).isEqualTo("\u001b[31mred\n");
    }

    // ---- for programs

    @Test
    void everythingIsShownAsJsonToo() throws Exception {
        assertThat(run("put", "--output=json", "/json/a", "one \"quoted\"").out)
                .matches("\\{\"revision\":[0-9]+,\"version\":1}\n");
        assertThat(run("get", "--output", "json", "/json/a").out)
                .startsWith("{\"path\":\"/json/a\",\"value\":{\"text\":\"one \\\"quoted\\\"\",")
                .endsWith("}\n");
        assertThat(run("ls", "--output=json", "/json").out).startsWith("[{\"path\":\"/json/a\"");
        assertThat(run("status", "--output=json").out).contains("\"role\":\"leader\"", "\"heap_bytes\":");
        assertThat(run("rm", "--output=json", "/json/a").out).matches("\\{\"revision\":[0-9]+}\n");
        assertThat(run("register", "--unique", "--output=json", "/json").out).startsWith("{\"path\":\"/json/");
        try (LeaseContext lease = whatnot.namespace("default").lease("/json/b").acquire()) {
            assertThat(run("leases", "--output=json", "/json").out).contains("\"id\":\"" + lease.id() + "\"");
        }
        Revision before =
                whatnot.namespace("default").put("/json/c", Value.of("1")).revision();
        run("put", "/json/c", "2");
        assertThat(run("watch", "--output=json", "--after=" + before.value(), "--events", "1", "/json/c").out)
                .contains("\"path\":\"/json/c\"", "\"change\":\"EDITED\"");
    }

    @Test
    void shellsCompleteCommandsAndOptions() {
        assertThat(runBare("completion").out).contains("complete -F", "--namespace", "admin");
    }

    @Test
    void aProfileHasOptionsThatTheCommandLineOverrides(@TempDir Path profiles) throws IOException {
        Files.writeString(profiles.resolve("staging.properties"), "connect=10.0.0.5:7400\nnamespace=shop\n");
        Files.writeString(profiles.resolve("wrong.properties"), "colour=red\n");
        CommandLine command = Whatnot.withAllCommands();
        Whatnot whatnot = command.getCommand();
        command.setDefaultValueProvider(Profile.read("staging", profiles));

        command.parseArgs("get", "-n", "other", "/a");

        assertThat(whatnot.connection.endpoints).isEqualTo("10.0.0.5:7400");
        assertThat(whatnot.connection.namespace).isEqualTo("other");
        assertThatThrownBy(() -> Profile.read("wrong", profiles))
                .hasMessageContaining("\"colour\", which is no option of a profile; there are connect, namespace");
        assertThat(runBare("get", "--profile", "no-such-one", "/a").err)
                .startsWith("profile no-such-one: ")
                .contains("Create it with one option on each line");
    }

    @Test
    void variablesOverrideAProfileUnlessTheCommandLineNamesIt(@TempDir Path home) throws IOException {
        Path folder = Files.createDirectory(home.resolve("whatnot"));
        Files.writeString(folder.resolve("prod.properties"), "connect=10.0.0.5:7400\nnamespace=shop\n");
        Map<String, String> environment = Map.of(
                "XDG_CONFIG_HOME", home.toString(), "WHATNOT_PROFILE", "prod", "WHATNOT_ENDPOINTS", "10.0.0.9:7400");

        assertThat(profile(List.of("get", "/a"), environment).toString())
                .doesNotContain("connect")
                .contains("namespace=shop");
        assertThat(profile(List.of("get", "/a", "--profile", "prod"), environment)
                        .toString())
                .contains("connect=10.0.0.5:7400");
    }

    private static Profile profile(List<String> arguments, Map<String, String> environment) {
        return Objects.requireNonNull(Profile.of(arguments, environment));
    }

    @Test
    void namespacesAreListed() throws Exception {
        whatnot.namespace("listed").put("/a/b", Value.of("x"));
        assertThat(run("namespaces").out).contains("elements  namespace\n", " 3  listed\n");
    }

    // ---- wrong usage

    @Test
    void aPutNeedsAValueAndTakesOne() {
        assertThat(run("put", "/a").err)
                .isEqualTo("the value is missing: write it after the path, or name a file that has it by --file\n");
        assertThat(run("put", "/a", "x", "--file", "y").err).isEqualTo("give a value or --file, not both\n");
    }

    @Test
    void wrongUsageIsSaidInAFewLinesAndHasItsOwnExitCode() {
        for (List<String> wrong : List.of(
                List.of("no-such-command"),
                List.of("get"),
                List.of("get", "/a", "/b"),
                List.of("get", "relative"),
                List.of("get", "/a//b"),
                List.of("get", "--consistency=MAYBE", "/a"),
                List.of("put", "/a"),
                List.of("put", "--ttl", "soon", "/a", "x"),
                List.of("put", "--if-absent", "--if-version", "2", "/a", "x"),
                List.of("lock", "/a"),
                List.of("get", "-n", "No Name", "/a"),
                List.of("get", "--timeout", "0", "/a"),
                List.of("status", "--timeout", "-1"),
                List.of("bench", "storm", "--requests", "0"),
                List.of("bench", "storm", "--requests", "5", "--sessions", "6"),
                List.of("bench", "storm", "--seconds", "0"))) {
            Ran ran = run(wrong.toArray(String[]::new));
            assertThat(ran.code).as(wrong + "\n" + ran.err).isEqualTo(WRONG_USAGE);
            assertThat(ran.err).as(wrong.toString()).isNotBlank().doesNotContain("\tat ");
        }
        Ran endpoint = runBare("get", "-c", "nowhere", "/a");
        assertThat(endpoint)
                .isEqualTo(new Ran(
                        WRONG_USAGE,
                        "",
                        "\"nowhere\" is not an endpoint: write host:port, such as 10.0.0.5:7400 or"
                                + " [2001:db8::5]:7400\n"));
    }

    @Test
    void everyCommandExplainsItself() {
        for (String command : List.of(
                "status",
                "get",
                "put",
                "rm",
                "ls",
                "tree",
                "watch",
                "lock",
                "leases",
                "queue",
                "why",
                "session",
                "sessions",
                "register",
                "export",
                "import",
                "admin",
                "bench")) {
            Ran ran = runBare(command, "--help");
            assertThat(ran.code).as(command).isEqualTo(DONE);
            assertThat(ran.out).startsWith("Usage: whatnot " + command);
        }
        assertThat(runBare("--version").out).startsWith("whatnot ");
    }

    // ---- nobody there

    @Test
    void everyCommandTellsInBoundedTimeThatTheClusterCannotBeReached() throws Exception {
        String nobody = FreePorts.endpoints(1).get(0);
        List<CompletableFuture<Ran>> running = new ArrayList<>();
        List<List<String>> commands = List.of(
                List.of("get", "/a"),
                List.of("put", "/a", "x"),
                List.of("rm", "-r", "/a"),
                List.of("ls", "/"),
                List.of("tree", "/"),
                List.of("watch", "/"),
                List.of("leases"),
                List.of("queue"),
                List.of("lock", "/a", "--", "touch", folder.resolve("unlocked").toString()));
        for (List<String> command : commands) {
            List<String> all = new ArrayList<>(command.subList(0, 1));
            all.addAll(List.of("-c", nobody, "--timeout", "1"));
            all.addAll(command.subList(1, command.size()));
            running.add(CompletableFuture.supplyAsync(
                    () -> runBare(all.toArray(String[]::new)), task -> new Thread(task, command.get(0)).start()));
        }
        for (int i = 0; i < commands.size(); i++) {
            Ran ran = running.get(i).get(20, TimeUnit.SECONDS);
            assertThat(ran.code).as(commands.get(i).toString()).isEqualTo(FAILED);
            assertThat(ran.err)
                    .as(commands.get(i).toString())
                    .contains("UNAVAILABLE", nobody)
                    .doesNotContain("\tat ");
        }
        assertThat(folder.resolve("unlocked")).doesNotExist();

        Ran status = runBare("status", "-c", nobody);
        assertThat(status.code).isEqualTo(FAILED);
        assertThat(status.out).contains("None of these nodes answered.", "silent");
    }

    // ---- words of the stories above

    /**
     * What a command did.
     *
     * @param code its exit code
     * @param out what it printed; revisions are all R
     * @param err what it complained of
     */
    private record Ran(int code, String out, String err) {}

    /** Runs a command against the cluster. */
    private Ran run(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments[0]));
        int own = 1;
        if (List.of("bench", "admin", "member", "pool").contains(arguments[0])) {
            all.add(arguments[own++]);
        }
        if (!arguments[0].equals("no-such-command")) {
            all.addAll(List.of("-c", cluster.endpoints()));
        }
        all.addAll(Arrays.asList(arguments).subList(own, arguments.length));
        return runBare(all.toArray(String[]::new));
    }

    private static Ran runBare(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Whatnot.run(new PrintWriter(out, true), new PrintWriter(err, true), List.of(arguments));
        return new Ran(code, out.toString().replaceAll("revision \\d+", "revision R"), err.toString());
    }
}
