package io.whatnot.node.cluster;

import static io.whatnot.node.cluster.SecuredConsole.LONG;
import static io.whatnot.node.cluster.SecuredConsole.SOON;
import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The console shows what is stored, marks what it does not know, and acts only on what the operator has seen. Three nodes, with access control. */
@Tag("slow")
@Timeout(300)
@NeedsBrowser
@StartsProcesses
final class ConsoleTruthTest {
    @TempDir
    static Path folder;

    private static TestCluster cluster;
    private static SecuredConsole console;
    private static NamespaceManager ada;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.of(folder.resolve("cluster"), 3);
        cluster.firstLeader(1); // the page's node is a follower, which has no cluster clock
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
    }

    // ---- values and names

    @Test
    void aValueAndANameAreShownAsTheyAreStored() throws Exception {
        String stored = "{\"id\":1234567890123456789,\"price\":19.90,\"id\":1e400}";
        ada.namespace("values").put("/a  b/100%", Value.of(stored));
        console.open("ada", "tree/values/a%20%20b/100%");

        browser.awaitText(".details pre", stored);
        assertThat(browser.run("return document.querySelectorAll('.row .path')[1].innerText"))
                .isEqualTo("a  b");
        browser.run("location.hash = '#/constructor'");
        browser.awaitText("nav a[aria-current]", "Cluster");
    }

    @Test
    void invisibleCharactersAndBinaryValuesAreNamed() throws Exception {
        Namespace namespace = ada.namespace("invisible");
        namespace.put("/ab\u202Ecd", Value.of("\uFEFFx"));
        namespace.put("/binary", Value.of(new byte[] {'a', 0, 'b'}, ""));
        console.open("ada", "events/invisible");

        browser.awaitText(".events", "/ab⟨U+202E⟩cd", "⟨U+FEFF⟩x", "3 B");
    }

    @Test
    void aSearchMarksTheRightLettersAndSaysWhenItRan() throws Exception {
        ada.namespace("search").put("/city", Value.of("İİİ Needle"));
        console.open("ada", "tree/search");
        browser.type(".tree input", "needle");

        browser.awaitText(".matches mark", "Needle\n");
        browser.awaitText(".tree footer", "as they were at");
    }

    @Test
    void aLongNameLeavesRoomForItsLockMark() throws Exception {
        console.client("holder", "long").lease("/" + "n".repeat(255)).acquire();
        console.open("ada", "tree/long");
        browser.awaitText(".row .lock", "holder");

        assertThat(browser.run("""
                        const right = (selector) => document.querySelector(selector).getBoundingClientRect().right;
                        return right('.row .lock.element') <= right('.rows');""")).isEqualTo("true");
    }

    @Test
    void timesIncludeTheQuietTimeBeforeThePageWasOpenedAndGoOn() throws Exception {
        Namespace namespace = ada.namespace("times");
        namespace.put("/a", Value.of("x"), Put.with().ttl(Duration.ofMinutes(10)));
        try (LeaseContext lease = namespace.lease("/a").acquire()) {
            Engine leader = cluster.node(cluster.awaitLeader()).engine();
            long lockedMillis = leader.timeMillis();
            await().atMost(SOON).until(() -> leader.timeMillis() > lockedMillis + 4_000);
            console.open("ada", "tree/times/a");
            browser.awaitText(".details", "Expires in", "setup");
            browser.awaitText(".held header", "for ");

            long left = seconds(".details dl", "Expires in");
            long age = seconds(".held header", "for ");
            assertThat(left).isLessThanOrEqualTo(596);
            assertThat(age).isGreaterThanOrEqualTo(4);
            await().atMost(SOON)
                    .until(() -> seconds(".details dl", "Expires in") < left && seconds(".held header", "for ") > age);
            assertThat(lease.isHeld()).isTrue();
        }
    }

    /** Reads the duration after a label, such as "9 min 56 s". */
    private static long seconds(String selector, String label) {
        String text = browser.text(selector);
        Matcher found =
                Pattern.compile(label + "(?=\\d)(?:(\\d+) min ?)?(?:(\\d+) s)?").matcher(text);
        assertThat(found.find()).as(text).isTrue();
        return 60 * Long.parseLong(requireNonNullElse(found.group(1), "0"))
                + Long.parseLong(requireNonNullElse(found.group(2), "0"));
    }

    @Test
    void eventsThatThePageHasDroppedAreNamedAndItsFilterIgnoresCase() throws Exception {
        Namespace namespace = ada.namespace("events");
        namespace.put("/First", Value.of("x"));
        console.open("ada", "events/events");
        browser.type(".events input", "fIRST");
        browser.awaitText("td.path", "/First");
        browser.click(".events button", "Pause");
        putMany(namespace, 1_500);
        browser.click(".events button", "Continue");

        browser.awaitText(".events", "older ones are missing");
    }

    // ---- locks

    @Test
    void theTreeShowsLocksOnUnregisteredPathsWithAllTheirHoldersAndTargets() throws Exception {
        for (String name : List.of("anna", "ben", "cleo")) {
            console.client(name, "marks").lease("/jobs").prefix().shared().acquire();
        }
        queue(console.client("billing", "marks"), "/jobs/invoice");
        console.client("mover", "marks")
                .leaseAll(Target.element("/x/1"), Target.element("/x/2"), Target.element("/y"))
                .acquire();
        console.open("ada", "tree/marks");

        browser.awaitText(".row", "anna", "ben", "cleo", "invoice1 waiting", "1● mover", "2● mover", "y● mover");
        browser.click("nav a", "Locks");
        browser.type(".toolbar input", "/x/2");
        browser.awaitText(".toolbar", "1 of 4 held");
        browser.click(".held button", "End");
        browser.awaitText("dialog", "holds /x/1, /x/2, /y", "unless another holder blocks them");
    }

    @Test
    void aLockBeyondTheFirstThousandIsFoundByItsPath() throws Exception {
        Namespace namespace = console.client("worker", "thousand");
        namespace.put("/jobs", Value.of("x"));
        IntStream.range(0, 1_010)
                .mapToObj(i -> namespace.lease("/jobs/%04d".formatted(i)).acquireAsync())
                .toList()
                .forEach(CompletableFuture::join);
        console.open("ada", "tree/thousand");
        browser.awaitText(".tree footer", "too many locks to mark them all");
        browser.awaitText(".row", "jobs○ at least 1,000 held below");

        browser.click("nav a", "Locks");
        browser.awaitText(".toolbar", "1,000 held", "There are more");
        browser.type(".toolbar input", "/jobs/1009");
        browser.awaitText(".empty", "No lock or request of this incomplete list");
        browser.type(".toolbar input", Keys.ENTER);

        browser.awaitText(".held", "/jobs/1009", "worker");
        assertThat(browser.text(".toolbar")).contains("1 held").doesNotContain("There are more");
    }

    @Test
    void aFilterKeepsTheHolderBehindAWaitingPrefix() throws Exception {
        console.client("holder", "chain").lease("/a/1").acquire();
        console.client("all", "chain").lease("/a").prefix().waitTimeout(LONG).acquireAsync();
        console.open("ada", "locks/chain");
        browser.awaitText(".toolbar", "1 held, 1 waiting");
        queue(console.client("last", "chain"), "/a/2");
        browser.type(".toolbar input", "last");

        browser.awaitText(".held", "holder", "last has waited");
        assertThat(browser.text("main")).doesNotContain("Waiting for no lock");
    }

    @Test
    void theTimelineCountsABlockerOnceThatFirstWaitedAndThenHeld() throws Exception {
        LeaseContext first = console.client("holder", "twice").lease("/a/1").acquire();
        CompletableFuture<LeaseContext> all = console.client("all", "twice")
                .lease("/a")
                .prefix()
                .waitTimeout(LONG)
                .acquireAsync();
        console.open("ada", "timeline/twice/a/2");
        browser.awaitText(".wait strong", "all");
        queue(console.client("last", "twice"), "/a/2");
        browser.click(".wait button", "last");
        browser.awaitText(".blocker", "was ahead for");
        first.close();
        all.get();

        browser.awaitText(".blocker", "was ahead for", "held");
        assertThat(browser.text(".wait.open > button")).contains("behind all").doesNotContain("more");
    }

    @Test
    void cancellingARequestThatWasGrantedMeanwhileEndsNothing() throws Exception {
        console.open("ada", "locks/cancel");
        cancelTooLateAndInTime(console.client("first", "cancel"), console.client("second", "cancel"));
    }

    @Test
    void belowLevel15ThePageChecksThatARequestStillWaits() throws Exception {
        try (TestCluster old = TestCluster.of(folder.resolve("old"), 1)) {
            String http = FreePorts.endpoint();
            old.http(List.of(http));
            old.start(0, FeatureLevel.FOURTEENTH);
            old.awaitLeader();
            try (NamespaceManager first = old.connect("first");
                    NamespaceManager second = old.connect("second")) {
                browser.open("http://" + http + "/#/locks/cancel");
                cancelTooLateAndInTime(first.namespace("cancel"), second.namespace("cancel"));
            }
            browser.open("about:blank");
        }
    }

    private static void cancelTooLateAndInTime(Namespace first, Namespace second) throws Exception {
        LeaseContext held = first.lease("/a").acquire();
        CompletableFuture<LeaseContext> granted = queue(second, "/a");
        browser.click(".request button", "Cancel");
        browser.awaitText("dialog", "Cancel this request?");
        held.close();
        granted.get();
        browser.click("dialog .danger");
        browser.awaitText("dialog .problem", "no longer waits");
        browser.click("dialog button", "Close");

        CompletableFuture<LeaseContext> cancelled = queue(first, "/a");
        browser.awaitText(".request", "has waited", "because second");
        browser.click(".request button", "Cancel");
        browser.click("dialog .danger", "Cancel the request");

        assertThat(cancelled)
                .failsWithin(SOON)
                .withThrowableThat()
                .withMessageContaining("cancelled by an administrator");
        assertThat(first.locks("/a", Scope.ELEMENT).held()).hasSize(1);
    }

    @Test
    void aDialogSendsOneRequestAndShowsThatItWaits() throws Exception {
        console.client("holder", "dialog").lease("/a").acquire();
        console.open("ada", "locks/dialog");
        browser.click(".held button", "End");
        browser.awaitText("dialog", "End this lock?");
        holdCommandsBack();
        browser.run("const end = document.querySelector('dialog .danger'); end.click(); end.click();");

        browser.awaitText("dialog .danger", "Waiting for the node");
        assertThat(browser.run("window.hanging[0].fail(new Error('timed out')); return window.hanging.length"))
                .isEqualTo("1");
        browser.awaitText("dialog .problem", "does not answer", "may still take effect");
    }

    @Test
    void aLateAnswerLeavesTheNextDialogAlone() throws Exception {
        Namespace namespace = console.client("holder", "late");
        namespace.lease("/a").acquire();
        namespace.lease("/b").acquire();
        console.open("ada", "locks/late");
        browser.awaitText(".toolbar", "2 held");
        holdCommandsBack();
        browser.click(".held:first-of-type button", "End");
        browser.click("dialog .danger", "End the lock");
        browser.awaitText("dialog .danger", "Waiting for the node");
        browser.click("dialog button", "Close");
        await().atMost(SOON).until(() -> browser.count("dialog h2") == 0);

        browser.click(".held:last-of-type button", "End");
        browser.awaitText("dialog[open]", "holds /b", "End the lock");
        browser.run("return window.hanging[0].send().then(() => true)");

        browser.awaitText(".toolbar", "1 held");
        assertThat(browser.text("dialog[open]")).contains("holds /b", "End the lock");
    }

    /** The page's commands wait in {@code window.hanging} until a script sends or fails them. */
    private static void holdCommandsBack() {
        browser.run("""
                const usual = window.fetch;
                window.hanging = [];
                window.fetch = (url, how) => (how?.method !== 'POST' ? usual(url, how) : new Promise((done, fail) => {
                  window.hanging.push({ fail, send: () => usual(url, { ...how, signal: null }).then(done) });
                }));""");
    }

    // ---- connections

    @Test
    void aLateListOfAFolderDoesNotUndoNewerChanges() throws Exception {
        Namespace namespace = ada.namespace("overtaken");
        for (String name : List.of("deleted", "edited", "same")) {
            namespace.put("/folder/" + name, Value.of("old"));
        }
        cluster.awaitSameState();
        console.open("ada", "tree/overtaken");
        browser.awaitText(".row", "▸folder");
        browser.run("""
                const usual = window.fetch;
                window.fetch = (url, how) => usual(url, how).then((answer) => (!url.includes('/browse') ? answer
                  : new Promise((done) => { window.deliver = () => done(answer); })));""");
        browser.click(".twist", "▸");
        await().atMost(SOON).until(() -> Boolean.parseBoolean(browser.run("return !!window.deliver")));
        namespace.delete("/folder/deleted");
        namespace.put("/folder/edited", Value.of("new"));
        browser.awaitText(".row", "editednew");

        browser.run("window.deliver()");

        browser.awaitText(".row", "sameold");
        assertThat(browser.text(".row")).contains("editednew").doesNotContain("deleted");
    }

    @Test
    void aHiddenPageFreesItsConnectionAndKeepsItsPlace() throws Exception {
        putMany(ada.namespace("hidden"), 1_500);
        console.open("ada", "tree/hidden/many/1400");
        browser.awaitText(".row.selected", "1400");
        hide(true);
        await().atMost(SOON).until(() -> cluster.node(0).status().getWatches() == 0);
        ada.namespace("hidden").put("/many/1400", Value.of("changed meanwhile"));
        hide(false);

        browser.awaitText(".row.selected", "changed meanwhile");
    }

    @Test
    void eventsOfTheTimeInWhichThePageWasHiddenAreAddedInTheirOrder() throws Exception {
        Namespace namespace = ada.namespace("away");
        namespace.put("/before", Value.of("x"));
        console.open("ada", "events/away");
        browser.awaitText("td.path", "/before");
        hide(true);
        await().atMost(SOON).until(() -> cluster.node(0).status().getWatches() == 0);
        namespace.put("/hidden1", Value.of("x"));
        namespace.put("/hidden2", Value.of("x"));
        hide(false);
        await().atMost(SOON).until(() -> cluster.node(0).status().getWatches() > 0);
        namespace.put("/after", Value.of("x"));

        browser.awaitText("td.path", "/after\n/hidden2\n/hidden1\n/before\n");
        assertThat(browser.text(".events")).doesNotContain("missing");
    }

    private static void hide(boolean isHidden) {
        browser.run("""
                Object.defineProperty(document, 'hidden', { value: arguments[0], configurable: true });
                document.dispatchEvent(new Event('visibilitychange'));""", isHidden);
    }

    // ---- rights

    @Test
    void aUserSeesOnlyWhatTheCurrentRightsAllow() throws Exception {
        console.addUser("bob", Permission.allow("rights", "/", Right.READ, Right.WATCH));
        ada.namespace("rights").put("/salary", Value.of("a secret"));
        console.client("holder", "rights").lease("/a").acquire();
        console.open("bob", "tree/rights/a");
        browser.awaitText(".details .held", "holder");
        browser.awaitText(".rows", "a secret");
        assertThat(browser.text(".held button")).isEmpty();

        ada.access().add("role-of-bob", Permission.deny("rights", "/salary", Right.READ, Right.WATCH));
        await().atMost(SOON)
                .untilAsserted(() ->
                        assertThat(browser.text(".rows")).contains("holder").doesNotContain("a secret"));
    }

    @Test
    void aGrantRemovesTheRefusalsAndAddsTheButtons() throws Exception {
        console.addUser("eve", Permission.allow("grant", "/other", Right.READ));
        console.client("holder", "grant").lease("/a").acquire();
        console.open("eve", "tree/grant/a");
        browser.awaitText(".refusal", "PERMISSION_DENIED");

        ada.access().add("role-of-eve", Permission.allow("grant", "/", Right.READ, Right.WATCH, Right.ADMIN));

        browser.awaitText(".details .held button", "End");
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(browser.text(".refusal")).isEmpty());
    }

    private static CompletableFuture<LeaseContext> queue(Namespace namespace, String path) {
        return namespace.lease(path).waitTimeout(LONG).acquireAsync();
    }

    private static void putMany(Namespace namespace, int count) {
        IntStream.range(0, count)
                .mapToObj(i -> namespace.putAsync("/many/%04d".formatted(i), Value.of("x"), Put.with()))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
