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
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** The console in a browser, Chromium, while clients use the cluster. */
@Timeout(180)
@EnabledIf(
        value = "hasBrowser",
        disabledReason =
                "there is no chromium with chromedriver: install Debian's packages chromium and chromium-driver")
final class ConsoleTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    @TempDir
    static Path folder;

    private static TestCluster cluster;
    private static List<String> addresses;
    private static NamespaceManager manager;
    private static ChromeDriver browser;

    static boolean hasBrowser() {
        return program("chromium").isPresent() && program("chromedriver").isPresent();
    }

    private static Optional<File> program(String name) {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(each -> Path.of(each, name))
                .filter(Files::isExecutable)
                .map(Path::toFile)
                .findFirst();
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.of(folder.resolve("cluster"), 3);
        addresses = FreePorts.endpoints(3);
        cluster.http(addresses);
        cluster.startAll();
        manager = cluster.connect("the shop");
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        ChromeOptions options = new ChromeOptions();
        options.setBinary(program("chromium").orElseThrow());
        options.addArguments("--headless=new", "--no-sandbox", "--disable-dev-shm-usage", "--window-size=1280,800");
        options.setCapability("goog:loggingPrefs", logs);
        ChromeDriverService driver = new ChromeDriverService.Builder()
                .usingDriverExecutable(program("chromedriver").orElseThrow())
                .usingAnyFreePort()
                .build();
        browser = new ChromeDriver(driver, options);
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.quit();
        }
        manager.close();
        cluster.close();
    }

    @AfterEach
    void theBrowserHasNothingToComplainOf() {
        assertThat(browser.manage().logs().get(LogType.BROWSER).getAll())
                .filteredOn(entry -> entry.getLevel().intValue() >= Level.SEVERE.intValue())
                .extracting(LogEntry::getMessage)
                .filteredOn(message -> !message.contains("ERR_CONNECTION_REFUSED")) // of a node that a test has stopped
                .filteredOn(message -> !message.contains("/traceSession?")) // of a session that a test has ended
                .isEmpty();
    }

    private static void open(int node, String place) {
        browser.get("about:blank");
        browser.get("http://" + addresses.get(node) + "/#/" + place);
    }

    /** In one script, because the page may replace an element between two calls. */
    private static String text(String selector) {
        return String.valueOf(browser.executeScript(
                "return [...document.querySelectorAll(arguments[0])].map(each => each.textContent + '\\n').join('')",
                selector));
    }

    private static void awaitText(String selector, String... contents) {
        await().atMost(SOON).untilAsserted(() -> assertThat(text(selector)).contains(contents));
    }

    private static void click(String selector) {
        browser.executeScript("document.querySelector(arguments[0]).click()", selector);
    }

    @Test
    void aPutIsPushedToThePage() throws Exception {
        Namespace namespace = manager.namespace("live");
        namespace.put("/jobs/1", Value.of("old"));
        open(0, "tree/live/jobs");
        awaitText(".rows", "jobs", "1", "old");

        // Without its timers the page can't poll.
        browser.executeScript("for (let id = setInterval(() => {}); id > 0; id--) clearInterval(id)");
        namespace.put("/jobs/2", Value.of("brand new"));

        awaitText(".rows", "brand new");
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
            awaitText(
                    "main",
                    "annual report",
                    "somebody else waits for /printer/tray",
                    "because the shop",
                    "holds /printer",
                    "Who waits for whom");

            click(".held header button");
            awaitText("dialog", "End this lock?", "annual report");
            click("dialog .danger");

            assertThat(waiting.get().isHeld()).isTrue();
            await().untilAsserted(() -> assertThat(lease.isHeld()).isFalse());
            awaitText(".held", "/printer/tray", "somebody else");
        }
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

            awaitText(
                    ".pool",
                    "/printers",
                    "2 of 3 slots claimed, 1 waiting",
                    "posters",
                    "somebody else waits for /printers",
                    "because the shop");
        }
    }

    @Test
    void anOperatorFindsAClientAmongTheSessionsSeesWhatItHoldsAndEndsItsSession() throws Exception {
        manager.namespace("sessions").put("/jobs/8", Value.of("x"));
        try (NamespaceManager other = cluster.connect("forgotten worker")) {
            LeaseContext lease = other.namespace("sessions").lease("/jobs/7").acquire();
            open(2, "sessions");
            awaitText(".list", "the shop", "forgotten worker");

            browser.findElement(By.cssSelector(".filters input")).sendKeys("Forgotten");
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(text(".list tbody"))
                            .contains("forgotten worker")
                            .doesNotContain("the shop"));
            browser.findElement(By.cssSelector(".list button")).sendKeys(Keys.ENTER);
            awaitText(".details", "forgotten worker", "holds /jobs/7 in sessions");

            click(".details .danger");
            awaitText("dialog", "End this session?", "forgotten worker");
            click("dialog .danger");

            await().atMost(SOON).untilAsserted(() -> assertThat(lease.isHeld()).isFalse());
            awaitText(".details", "session " + lease.id().session(), "It has ended.");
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

        awaitText("main", "DEADLOCK");
    }

    @Test
    void aNewLeaderIsShownAndTheNodeThatIsGone() throws Exception {
        int leader = cluster.awaitLeader();
        int watching = (leader + 1) % 3;
        open(watching, "cluster");
        awaitText(".log", "n" + (leader + 1) + " leads");

        cluster.stop(leader);

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(text(".log li:first-child"))
                        .contains(" leads")
                        .doesNotContain("n" + (leader + 1) + " leads"));
        awaitText(".node.silent", "n" + (leader + 1));
        awaitText(".health", "1 of 3 nodes silent");
        cluster.start(leader);
        awaitText(".health", "3 nodes, ");
    }

    @Test
    void hostileNamesAndValuesAreShownAndNotRun() throws Exception {
        String hostile = "<img src=x onerror=document.title='run'>";
        manager.namespace("hostile").put("/" + hostile, Value.of(hostile), Put.with());

        open(0, "tree/hostile");

        awaitText(".rows", hostile);
        assertThat(browser.getTitle()).doesNotContain("run");
        assertThat(browser.findElements(By.cssSelector(".rows img"))).isEmpty();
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
        await().atMost(Duration.ofSeconds(90)).until(() -> text(".tree footer").startsWith("100,002 shown"));

        browser.executeScript("document.querySelector('.rows').scrollTop = 28 * 77777");

        awaitText(".rows", "077775");
        assertThat(browser.findElements(By.cssSelector(".row"))).hasSizeLessThan(100);
    }
}
