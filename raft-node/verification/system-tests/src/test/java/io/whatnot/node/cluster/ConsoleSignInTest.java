package io.whatnot.node.cluster;

import static io.whatnot.node.cluster.SecuredConsole.PASSWORD;
import static io.whatnot.node.cluster.SecuredConsole.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.core.wire.TrialAuthority;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** How a user of the console is identified, and how that ends. One node, with access control. */
@Tag("slow")
@Timeout(300)
@NeedsBrowser
@StartsProcesses
final class ConsoleSignInTest {
    @TempDir
    static Path folder;

    private static SecuredConsole console;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        console = new SecuredConsole(folder, TestCluster.of(folder.resolve("cluster"), 1));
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

    @Test
    void aClientCertificateReplacesThePasswordOnceTheClusterKnowsItsUser() throws Exception {
        TrialAuthority.in(folder).issueForClient("cleo", Duration.ofDays(1));
        Namespace namespace = console.client("holder", "certified");
        namespace.put("/hidden", Value.of("a secret"));
        namespace.put("/mine/a", Value.of("old"));
        LeaseContext lease = namespace.lease("/mine/a").acquire();
        String page = console.origin(0) + "/#/tree/certified/mine/a";

        try (Browser cleo = BrowserCertificates.startShowing(
                folder.resolve("cleo.pem"), folder.resolve("cleo.key"), console.origin(0), folder.resolve("home"))) {
            cleo.open(page);
            cleo.awaitText(".login", "does not know the user cleo");

            console.ada()
                    .access()
                    .add("owners", Permission.allow("certified", "/mine", Right.READ, Right.WATCH, Right.ADMIN));
            console.ada().access().grant("cleo", "owners");
            cleo.open(page);
            cleo.awaitText(".user", "cleo", "owners");
            cleo.awaitText(".rows", "old");
            assertThat(cleo.text("body")).doesNotContain("Sign out", "a secret");

            namespace.put("/mine/b", Value.of("pushed"));
            cleo.awaitText(".rows", "pushed");
            cleo.click(".held button", "End");
            cleo.click("dialog .danger", "End the lock");
            await().atMost(SOON).until(() -> !lease.isHeld());
        }
    }

    @Test
    void signingOutLeavesNothingToTheNextUser() throws Exception {
        console.addUser("anna", Permission.allow("annas", "/", Right.READ, Right.WATCH));
        console.addUser("ben", Permission.allow("bens", "/", Right.READ, Right.WATCH));
        console.ada().namespace("annas").put("/diary", Value.of("x"));
        console.ada().namespace("bens").put("/notes", Value.of("x"));
        console.open("anna", "tree/annas/diary");
        browser.awaitText(".row.selected", "diary");

        browser.click("header button", "Sign out");
        browser.awaitText(".login", "Sign in");
        assertThat(browser.run("return location.hash")).isEqualTo("#/cluster");
        assertThat(browser.run("return localStorage.length + sessionStorage.length"))
                .isEqualTo("0");
        browser.type("[name=user]", "ben");
        browser.type("[name=password]", PASSWORD, Keys.ENTER);
        browser.awaitText(".user", "ben");
        browser.click("nav a", "Tree");

        browser.awaitText(".rows", "notes");
        assertThat(browser.text("body")).doesNotContain("anna", "diary", "PERMISSION_DENIED");
    }

    @Test
    void aNewPasswordEndsTheTokenOfAnOpenPage() throws Exception {
        console.addUser("dora", Permission.allow("doras", "/", Right.READ, Right.WATCH));
        console.ada().namespace("doras").put("/a", Value.of("a secret"));
        console.open("dora", "tree/doras");
        browser.awaitText(".rows", "a secret");

        console.ada().access().setPassword("dora", "another long password".toCharArray());

        browser.awaitText(".login", "got a new password");
        assertThat(browser.text("body")).doesNotContain("a secret");
    }
}
