package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.DeadlockException;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.core.testing.TestSize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The console in a browser, Chromium, while clients use the cluster. */
@Timeout(180)
@NeedsBrowser
@StartsProcesses
final class ConsoleTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    @TempDir
    static Path folder;

    private static TestCluster cluster;
    private static List<String> addresses;
    private static NamespaceManager manager;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.of(folder.resolve("cluster"), 3);
        addresses = FreePorts.endpoints(3);
        cluster.http(addresses);
        cluster.startAll();
        manager = cluster.connect("the shop");
        if (TestSize.isFull()) { // the ids of an elastic cluster, which JavaScript's numbers would round
            manager.admin().raiseTokensAbove(8_700L << 44);
        }
        browser = Browser.start();
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        manager.close();
        cluster.close();
    }

    @AfterEach
    void theBrowserHasNothingToComplainOf() {
        assertThat(browser.errors())
                .filteredOn(message -> !message.contains("ERR_CONNECTION_REFUSED")) // of a node that a test has stopped
                .filteredOn(message -> !message.contains("/traceSession?")) // of a session that a test has ended
                .isEmpty();
    }

    private static void open(int node, String place) {
        browser.open("http://" + addresses.get(node) + "/#/" + place);
    }

    @Test
    void aPutIsPushedToThePage() throws Exception {
        Namespace namespace = manager.namespace("live");
        namespace.put("/jobs/1", Value.of("old"));
        open(0, "tree/live/jobs");
        browser.awaitText(".rows", "jobs", "1", "old");

        // Without its timers the page can't poll.
        browser.run("for (let id = setInterval(() => {}); id > 0; id--) clearInterval(id)");
        namespace.put("/jobs/2", Value.of("brand new"));

        browser.awaitText(".rows", "brand new");
    }

    @Test
    void aLockIsShownWithItsQueueAndWhyEachRequestWaitsAndAnOperatorEndsIt() throws Exception {
        try (NamespaceManager other = cluster.connect("somebody else")) {
            LeaseContext lease = manager.namespace("queues")
                    .lease("/printer")
                    .prefix()
                    .label("annual report")
                    .acquire();
            CompletableFuture<LeaseContext> waiting = other.namespace("queues")
                    .lease("/printer/tray")
                    .waitTimeout(Duration.ofMinutes(2))
                    .acquireAsync();

            open(1, "locks/queues");
            browser.awaitText(
                    "main",
                    "annual report",
                    "/printer/tray 1 waiting",
                    "somebody else has waited for",
                    "because the shop",
                    "holds /printer",
                    "Who waits for whom");

            browser.click(".held header button");
            browser.awaitText("dialog", "End this lock?", "annual report");
            browser.click("dialog .danger");

            assertThat(waiting.get().isHeld()).isTrue();
            await().untilAsserted(() -> assertThat(lease.isHeld()).isFalse());
            browser.awaitText(".held", "/printer/tray", "somebody else");
        }
    }

    @Test
    void aCachedLeaseIsMarked() throws Exception {
        manager.namespace("kept").lease("/printer").cached().acquire().close();

        open(0, "locks/kept");

        browser.awaitText(".held .tag", "cached");
    }

    @Test
    void aPoolIsShownWithItsClaimsAndWhoWaitsForIt() throws Exception {
        Namespace namespace = manager.namespace("pools");
        namespace.pool("/printers").create(3);
        try (NamespaceManager other = cluster.connect("somebody else")) {
            namespace.pool("/printers").claim(2).label("posters").acquire();
            other.namespace("pools")
                    .pool("/printers")
                    .claim(2)
                    .waitTimeout(Duration.ofMinutes(2))
                    .acquireAsync();

            open(0, "locks/pools");

            browser.awaitText(
                    ".pool",
                    "/printers",
                    "2 of 3 slots claimed, 1 waiting",
                    "posters",
                    "/printers 1 waiting",
                    "somebody else has waited for",
                    "because the shop");
        }
    }

    @Test
    void anOperatorFindsAClientAmongTheSessionsSeesWhatItHoldsAndEndsItsSession() throws Exception {
        manager.namespace("sessions").put("/jobs/8", Value.of("x"));
        try (NamespaceManager other = cluster.connect("forgotten worker")) {
            LeaseContext lease = other.namespace("sessions").lease("/jobs/7").acquire();
            open(2, "sessions");
            browser.awaitText(".list", "the shop", "forgotten worker");

            browser.type(".filters input", "Forgotten");
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(browser.text(".list tbody"))
                            .contains("forgotten worker")
                            .doesNotContain("the shop"));
            browser.type(".list button", Keys.ENTER);
            browser.awaitText(".details", "forgotten worker", "holds /jobs/7 in sessions");

            browser.click(".details .danger");
            browser.awaitText("dialog", "End this session?", "forgotten worker");
            browser.click("dialog .danger");

            await().atMost(SOON).untilAsserted(() -> assertThat(lease.isHeld()).isFalse());
            browser.awaitText(".details", "session " + lease.id().session(), "It may have ended.");
        }
    }

    @Test
    void aDeadlockThatWasCutIsCounted() throws Exception {
        try (NamespaceManager other = cluster.connect("other")) {
            Namespace mine = manager.namespace("deadlock");
            Namespace others = other.namespace("deadlock");
            try (LeaseContext a = mine.lease("/a").owner("x").acquire();
                    LeaseContext b = others.lease("/b").owner("y").acquire()) {
                CompletableFuture<LeaseContext> first =
                        mine.lease("/b").owner("x").waitTimeout(SOON).acquireAsync();
                await().until(() -> !mine.locks("/b", io.whatnot.core.model.Scope.ELEMENT)
                        .waiting()
                        .isEmpty());
                assertThat(others.lease("/a").owner("y").waitTimeout(SOON).acquireAsync())
                        .failsWithin(SOON)
                        .withThrowableThat()
                        .withCauseInstanceOf(DeadlockException.class);
                first.cancel(true);
                assertThat(a.isHeld() && b.isHeld()).isTrue();
            }
        }
        open(0, "cluster");

        browser.awaitText("main", "DEADLOCK");
    }

    @Test
    void aNewLeaderIsShownAndTheNodeThatIsGone() throws Exception {
        int leader = cluster.awaitLeader();
        int watching = (leader + 1) % 3;
        open(watching, "cluster");
        browser.awaitText(".log", "n" + (leader + 1) + " leads");

        cluster.stop(leader);

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(browser.text(".log li:first-child"))
                        .contains(" leads")
                        .doesNotContain("n" + (leader + 1) + " leads"));
        browser.awaitText(".node.silent", "n" + (leader + 1));
        browser.awaitText(".health", "1 of 3 nodes silent");
        cluster.start(leader);
        browser.awaitText(".health", "3 nodes, ");
    }

    @Test
    void hostileNamesAndValuesAreShownAndNotRun() throws Exception {
        String hostile = "<img src=x onerror=document.title='run'>";
        manager.namespace("hostile").put("/" + hostile, Value.of(hostile), Put.with());

        open(0, "tree/hostile");

        browser.awaitText(".rows", hostile);
        assertThat(browser.title()).doesNotContain("run");
        assertThat(browser.count(".rows img")).isZero();
    }

    @Test
    @Tag("thorough")
    void aHundredThousandElementsScroll() throws Exception {
        Namespace namespace = manager.namespace("large");
        List<CompletableFuture<?>> puts = new ArrayList<>();
        for (int i = 0; i < 100_000; i++) {
            puts.add(namespace.putAsync(String.format("/items/%06d", i), Value.of("x"), Put.with()));
            if (puts.size() == 5_000) {
                puts.forEach(CompletableFuture::join);
                puts.clear();
            }
        }
        open(0, "tree/large/items");
        await().atMost(Duration.ofSeconds(90))
                .until(() -> browser.text(".tree footer").startsWith("100,002 shown"));

        browser.run("document.querySelector('.rows').scrollTop = 28 * 77777");

        browser.awaitText(".rows", "077775");
        assertThat(browser.count(".row")).isLessThan(100);
    }
}
