package io.whatnot.node.cluster;

import static io.whatnot.node.cluster.SecuredConsole.LONG;
import static io.whatnot.node.cluster.SecuredConsole.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** What each view of the console shows to an administrator and to the user of a team. One node, with access control. */
@Tag("thorough")
@Timeout(300)
@NeedsBrowser
@StartsProcesses
final class ConsoleViewsTest {
    private static final String HOSTILE = "<img src=x onerror=alert(1)>";

    @TempDir
    static Path folder;

    private static TestCluster cluster;
    private static SecuredConsole console;
    private static NamespaceManager ada;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.of(folder.resolve("cluster"), 1);
        console = new SecuredConsole(folder, cluster);
        ada = console.ada();
        browser = console.browser();
    }

    @AfterAll
    static void stop() {
        console.close();
    }

    @AfterEach
    void noScriptHasFailed() {
        console.endTest();
        assertThat(browser.count("main img")).isZero();
    }

    @Test
    void fiftyWaitingRequestsAreGroupedNumberedAndKeepTheirWholeNames() throws Exception {
        console.client("report", "busy").lease("/orders").prefix().owner("main").acquire();
        List<Namespace> pods = List.of(
                console.client("checkout-7d9f8b6c5-m8zpl", "busy"), console.client("checkout-7d9f8b6c5-m8zpq", "busy"));
        for (int i = 0; i < 50; i++) {
            queue(pods.get(i % 2), "/orders/" + i % 5, "thread-" + i);
        }

        console.open("ada", "locks/busy");

        browser.awaitText(".toolbar", "1 held, 50 waiting");
        assertThat(browser.text(".held header")).containsPattern("for \\d+ (s|min)");
        assertThat(browser.text(".graph .box").lines())
                .hasSize(5)
                .first()
                .asString()
                .contains("report, main", "blocks 50");
        assertThat(browser.text(".graph"))
                .contains("10 requests wait for /orders/0", "20 requests wait for 2 other paths")
                .contains("checkout-7d9f8b6c5-m8zpl × 5", "checkout-7d9f8b6c5-m8zpq × 5");
        browser.click(".queue .fold", "7 more requests");
        browser.awaitText(".queue:first-of-type .position", "1\n2\n3\n4\n5\n6\n7\n8\n9\n10\n");

        browser.type(".toolbar input", "/orders/4");
        browser.awaitText(".toolbar", "1 of 1 held, 10 of 50 waiting");
        assertThat(browser.text(".columns")).doesNotContain("/orders/0");
    }

    @Test
    void aRequestBehindAnotherRequestIsShownAndAPauseKeepsIt() throws Exception {
        LeaseContext first =
                console.client("first", "chain").lease("/a/1").owner("o").acquire();
        queue(console.client(HOSTILE, "chain"), "/a/1", "o");
        console.open("ada", "locks/chain");
        browser.awaitText(".toolbar", "1 held, 1 waiting");
        console.client("all", "chain")
                .lease("/a")
                .prefix()
                .owner("o")
                .waitTimeout(LONG)
                .acquireAsync();
        browser.awaitText(".toolbar", "1 held, 2 waiting");
        queue(console.client("last", "chain"), "/a/2", "o");

        browser.awaitText(".held", HOSTILE, "because all, o waits before it for /a");
        assertThat(browser.text(".graph li li li")).contains("last, o waits for /a/2");

        browser.click(".toolbar button", "Pause");
        browser.awaitText(".toolbar", "paused");
        first.close();
        awaitPolls();
        assertThat(browser.text(".toolbar")).contains("1 held, 3 waiting");
        browser.click(".toolbar button", "Continue");
        browser.awaitText(".toolbar", "1 held, 2 waiting");
    }

    @Test
    void clientsThatWaitInACircleAreShownOnce() throws Exception {
        Namespace left = console.client("left", "circle");
        Namespace right = console.client("right", "circle");
        left.lease("/a").owner("o").acquire();
        right.lease("/b").owner("o").acquire();
        ada.admin().deadlockBreak("circle", false);
        queue(left, "/b", "o");
        queue(right, "/a", "o");

        console.open("ada", "locks/circle");

        browser.awaitText(".graph", "wait in a circle", "holds /a, and waits for /b", "holds /b, and waits for /a");
        assertThat(browser.count(".graph .box")).isEqualTo(2);
    }

    @Test
    void theTreeMarksFoldersAndTheLocksBelowThemAndFindsAValue() throws Exception {
        Namespace namespace = console.client("worker", "tree");
        namespace.put("/folder/deep/job", Value.of("a Needle in " + HOSTILE));
        namespace.put("/leaf", Value.of("x"));
        namespace.lease("/folder/deep/job").acquire();

        console.open("ada", "tree/tree");

        browser.awaitText(".row", "▸folder○ 1 held below", "\nleafx\n");
        namespace.put("/leaf/child", Value.of("y"));
        browser.awaitText(".row", "▸leaf");

        browser.type(".tree input", "needle");
        browser.awaitText(".tree", "/folder/deep/job a Needle in " + HOSTILE, "1 found in all 5 elements");
        browser.click(".matches button");
        browser.awaitText(".details", "/folder/deep/job", "worker");
        browser.click(".tree button", "Show in the tree");
        browser.awaitText(".row.selected", "job");
    }

    @Test
    void eventsBeginWithThoseBeforeThePageWasOpenedAlsoInAQuietNamespace() throws Exception {
        Namespace quiet = ada.namespace("quiet");
        quiet.put("/earlier", Value.of("1"));
        IntStream.range(0, 500)
                .mapToObj(i -> ada.namespace("loud").putAsync("/" + i, Value.of("x"), Put.with()))
                .toList()
                .forEach(CompletableFuture::join);

        console.open("ada", "events/quiet");
        browser.awaitText("td.path", "/earlier");
        quiet.put("/later", Value.of("2"));

        browser.awaitText("td.path", "/later\n/earlier\n");
        assertThat(browser.text("td time").lines()).allMatch(time -> time.matches(".*\\d\\d:\\d\\d:\\d\\d"));

        console.open("ada", "tree");
        browser.awaitText(".namespace option:checked", "loud"); // it has the most elements
    }

    @Test
    void anElementLinksToItsWaitsWithWhoBlockedThemAndHowTheyEnded() throws Exception {
        Namespace indexer = console.client("indexer", "past");
        Namespace billing = console.client("billing", "past");
        indexer.put("/jobs/invoice", Value.of("x"));
        indexer.lease("/other").acquire();
        queue(billing, "/other", "elsewhere");
        LeaseContext all =
                indexer.lease("/jobs").prefix().owner("main").label(HOSTILE).acquire();
        CompletableFuture<LeaseContext> granted = queue(billing, "/jobs/invoice", "patient");
        assertThat(billing.lease("/jobs/invoice")
                        .owner("hasty")
                        .waitTimeout(Duration.ofMillis(200))
                        .acquireAsync())
                .failsWithin(SOON);
        all.close();
        granted.get().close();

        console.open("ada", "tree/past/jobs/invoice");
        browser.click(".details a", "Timeline");

        browser.awaitText(".wait", "billing, patient", "behind indexer, main, which held ◆ /jobs", "granted");
        assertThat(browser.text(".lanes"))
                .contains("billing, hasty", "timed out")
                .doesNotContain("elsewhere");
        assertThat(browser.text(".lanes .axis")).containsPattern("\\d\\d:\\d\\d");
        browser.click(".wait button", "patient");
        browser.awaitText(".blocker", "indexer, main", HOSTILE, "released");
        browser.click(".wait button", "Zoom in");
        browser.click(".filters button", "Now");

        browser.type(".filters input", Keys.chord(Keys.CONTROL, "a"), "/other", Keys.ENTER);
        browser.awaitText(".wait", "billing, elsewhere", "still waits");
        assertThat(browser.text(".lanes")).doesNotContain("patient");
    }

    @Test
    void aUserWithOneSubtreeAndADenyRuleSeesThatPartInEveryView() throws Exception {
        console.addUser(
                "alice",
                Permission.allow("teams", "/all/a", Right.READ, Right.WATCH),
                Permission.deny("teams", "/all/a/secret", Right.READ, Right.WATCH),
                Permission.deny("teams", "/all/a/job/secret", Right.READ, Right.WATCH));
        Namespace worker = console.client("worker", "teams");
        for (String path : List.of("/all/a/job/secret", "/all/a/secret", "/all/secret")) {
            worker.put(path, Value.of("secret"));
        }
        for (String path : List.of("/all/a/job", "/all/a/secret", "/all/secret")) {
            worker.lease(path).owner("holder").acquire();
            queue(worker, path, "waiter for " + path);
        }

        console.open("alice", "tree");
        browser.awaitText(".user", "alice");
        browser.awaitText(".row", "▾all", "▾a", "\njob● worker");
        browser.click(".row", "job");
        browser.awaitText(".details", "/all/a/job", "worker, holder");
        assertOnlyTheTeamsPart();
        browser.type(".tree input", "all");
        browser.awaitText(".tree", "2 found in all 2 elements");
        assertOnlyTheTeamsPart();
        browser.click("nav a", "Locks");
        browser.awaitText(".toolbar", "1 held, 1 waiting");
        assertOnlyTheTeamsPart();
        browser.click("nav a", "Timeline");
        browser.awaitText(".wait", "/all/a/job");
        assertOnlyTheTeamsPart();
        browser.click("nav a", "Events");
        browser.awaitText(".events td", "locked", "/all/a/job");
        assertOnlyTheTeamsPart();
        browser.click("nav a", "Sessions");
        browser.awaitText("footer", "0 sessions of your user");
        assertOnlyTheTeamsPart();
    }

    @Test
    void eachViewShowsARefusalAsARefusal() throws Exception {
        console.addUser("bob", Permission.allow("closed", "/mine", Right.WRITE));
        console.client("worker", "closed").lease("/theirs").acquire();

        for (String view : List.of("tree", "locks", "timeline", "events")) {
            console.open("bob", view + "/closed/theirs");

            browser.awaitText(".refusal", "PERMISSION_DENIED", "bob");
            assertThat(browser.text("main"))
                    .as(view)
                    .doesNotContain("No lock", "Nothing", "No waits", "no recent events", "Asking", "missing");
        }
    }

    @Test
    void theClusterPageHasTheElectionAndChartsFromBeforeItWasOpened() {
        console.open("ada", "cluster");

        browser.awaitText(".log", "n1 leads, elected in term", " ago");
        browser.awaitText(".user", "ada", "administrator");
        browser.awaitText(".plot .axis", ":");
        assertThat(browser.text(".plot .scale span").lines()).hasSize(12).contains("0");
        await().atMost(SOON).until(() -> browser.run("""
                        const headers = { Authorization: `Bearer ${sessionStorage.getItem('token')}` };
                        return fetch('/api/v1/console/activity', { headers }).then(answer => answer.text());""").contains("\"requests\":"));
    }

    @Test
    void aRecoveryIsOnEveryPageWithItsTimeLeft() throws Exception {
        try (TestCluster forgetful = TestCluster.of(folder.resolve("forgetful"), 1)) {
            String http = FreePorts.endpoint();
            forgetful.http(List.of(http));
            forgetful.startAll();
            try (NamespaceManager slow =
                    NamespaceManager.builder().sessionTtl(LONG).connect(forgetful.endpoints())) {
                slow.namespace("n").lease("/a").acquire();
                browser.open("http://" + http);
                browser.awaitText(".health.good", "1 node");
                assertThat(browser.count(".recovery")).isZero();

                forgetful.stop(0);
                forgetful.start(0);

                for (String view : List.of("Cluster", "Tree", "Locks", "Timeline", "Sessions", "Events")) {
                    browser.click("nav a", view);
                    browser.awaitText("nav a[aria-current]", view);
                    browser.awaitText(".health.bad", "Recovering");
                    assertThat(browser.text(".recovery")).containsPattern("refuses writes.* \\d+ (h|min).* left");
                }
                await().atMost(SOON).until(() -> browser.title().startsWith("Recovering"));
            }
            browser.open("about:blank");
        }
    }

    private static CompletableFuture<LeaseContext> queue(Namespace namespace, String path, String owner) {
        return namespace.lease(path).owner(owner).waitTimeout(LONG).acquireAsync();
    }

    @Test
    void theParentsOfKeysComeAndGoWithTheirKeys() throws Exception {
        cluster.node(0).engine().keys("keys");
        await().atMost(SOON).until(() -> ada.namespaces().stream().anyMatch(Result.NamespaceView::holdsKeys));
        Namespace keys = ada.namespace("keys");
        keys.put("/first/%/100%25", Value.of(new byte[] {'k', '8', 's', 0, 1}, ""));
        keys.put("/first", Value.of("a key above a key"));
        console.open("ada", "tree/keys/first/%25/100%2525");
        browser.awaitText(".details", "/first/%/100%25", "binary data", "6b 38 73 00 01");
        browser.awaitText(".rows", "a key above a key", "100%25");

        keys.put("/second/deep/key", Value.of("x"));
        keys.delete("/first");
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(browser.text(".rows"))
                        .contains("second", "first", "100%25")
                        .doesNotContain("a key above"));

        keys.delete("/second/deep/key");
        keys.delete("/first/%/100%25");
        await().atMost(SOON).until(() -> browser.count(".row") == 1);
        browser.awaitText(".details", "No key has this path");
    }

    /** Waits until the page has asked for the status three more times. */
    private static void awaitPolls() {
        browser.run("performance.clearResourceTimings()");
        await().atMost(SOON)
                .until(
                        () -> Boolean.parseBoolean(
                                browser.run(
                                        "return performance.getEntriesByType('resource').filter(each => each.name.includes('/nodes')).length >= 3")));
    }

    private static void assertOnlyTheTeamsPart() {
        assertThat(browser.text("main")).doesNotContain("secret");
        assertThat(browser.text(".refusal")).isEmpty();
    }
}
