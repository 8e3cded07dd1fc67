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
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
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
    void aSearchMarksTheRightLettersAndSaysWhenItRan() throws Exception {
        ada.namespace("search").put("/city", Value.of("İİİ Needle"));
        console.open("ada", "tree/search");
        browser.type(".tree input", "needle");

        browser.awaitText(".matches mark", "Needle\n");
        browser.awaitText(".tree footer", "as they were at");
    }

    @Test
    void timesRunAlsoInAQuietCluster() throws Exception {
        ada.namespace("times").put("/a", Value.of("x"), Put.with().ttl(Duration.ofSeconds(59)));
        console.open("ada", "tree/times/a");

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(browser.text(".details dl"))
                        .containsPattern("Ttl59 sExpires in(5[0-6]|[1-4]?\\d) s"));
        assertThat(browser.run("""
                        return import('./api.js').then(async ({ runningTime }) => {
                          const first = runningTime(1);
                          await new Promise((done) => setTimeout(done, 5));
                          return runningTime(1) > first;
                        });""")).isEqualTo("true");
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
        browser.awaitText("dialog", "holds /x/1, /x/2, /y");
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
    void cancellingARequestThatWasGrantedMeanwhileEndsNothing() throws Exception {
        LeaseContext first = console.client("first", "cancel").lease("/a").acquire();
        CompletableFuture<LeaseContext> second = queue(console.client("second", "cancel"), "/a");
        console.open("ada", "locks/cancel");
        browser.click(".request button", "Cancel");
        browser.awaitText("dialog", "Cancel this request?");
        first.close();
        second.get();
        browser.click("dialog .danger");

        browser.awaitText("dialog .problem", "no longer waits");
        assertThat(ada.namespace("cancel").locks("/a", Scope.ELEMENT).held()).hasSize(1);
    }

    @Test
    void aDialogSendsOneRequestAndShowsThatItWaits() throws Exception {
        console.client("holder", "dialog").lease("/a").acquire();
        console.open("ada", "locks/dialog");
        browser.click(".held button", "End");
        browser.awaitText("dialog", "End this lock?");
        browser.run("""
                const usual = window.fetch;
                window.hanging = [];
                window.fetch = (url, how) => how?.method === 'POST' ? new Promise((_, fail) => window.hanging.push(fail)) : usual(url, how);
                document.querySelector('dialog .danger').click();
                document.querySelector('dialog .danger').click();""");

        browser.awaitText("dialog .danger", "Waiting for the node");
        assertThat(browser.run("window.hanging[0](new Error('timed out')); return window.hanging.length"))
                .isEqualTo("1");
        browser.awaitText("dialog .problem", "does not answer", "may still take effect");
    }

    // ---- connections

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

    private static void hide(boolean isHidden) {
        browser.run("""
                Object.defineProperty(document, 'hidden', { value: arguments[0], configurable: true });
                document.dispatchEvent(new Event('visibilitychange'));""", isHidden);
    }

    @Test
    void aRestartedNodeKeepsTheUserSignedInAndMarksTheWaitsThatItHasMissed() throws Exception {
        console.client("holder", "restart").lease("/a").acquire();
        queue(console.client("waiter", "restart"), "/a");
        console.open("ada", "timeline/restart");
        browser.awaitText(".wait", "waiter", "still waits");
        assertThat(browser.text(".wait")).doesNotContain("at least");
        browser.run(
                "new MutationObserver(() => { window.wasSignedOut ||= !!document.querySelector('.login'); }).observe(document.body, { childList: true, subtree: true })");
        cluster.stop(0);
        browser.awaitText(".health", "does not answer");
        cluster.start(0);

        browser.awaitText(".wait", "at least");
        assertThat(browser.run("return !!window.wasSignedOut")).isEqualTo("false");
        browser.awaitText(".health.good", "3 nodes");
    }

    // ---- rights

    @Test
    void aUserSeesOnlyWhatTheCurrentRightsAllowAndLeavesNothingBehind() throws Exception {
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
        browser.click("header button", "Sign out");
        browser.awaitText(".login", "Sign in");
        assertThat(browser.run("return location.hash + localStorage.length")).isEqualTo("#/cluster0");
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
