package io.whatnot.node.cluster;

import static io.whatnot.node.cluster.SecuredConsole.LONG;
import static io.whatnot.node.cluster.SecuredConsole.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Namespace;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.core.testing.proxy.FaultyProxy;
import io.whatnot.node.WhatnotNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the console shows while a node is stopped, restarts, or is cut off. Three nodes behind a proxy, with access control. */
@Tag("slow")
@Timeout(300)
@NeedsBrowser
@StartsProcesses
final class ConsoleOutageTest {
    @TempDir
    static Path folder;

    private static FaultyProxy proxy;
    private static TestCluster cluster;
    private static SecuredConsole console;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        proxy = new FaultyProxy();
        cluster = TestCluster.of(folder.resolve("cluster"), 3);
        cluster.logOnDisk(false); // a restarted node gets the whole log from the leader
        cluster.behind(proxy);
        console = new SecuredConsole(folder, cluster);
        browser = console.browser();
    }

    @AfterAll
    static void stop() {
        console.close();
        proxy.close();
    }

    @AfterEach
    void noScriptHasFailed() {
        proxy.heal();
        console.endTest();
    }

    @Test
    void theBadgeIsNotGreenWhileAnotherNodeIsStoppedOrRejoins() throws Exception {
        int leader = cluster.awaitLeader();
        int follower = (leader + 1) % 3;
        console.open(leader, "ada", "cluster");
        browser.awaitText(".health.good", "3 nodes, " + name(leader) + " leads");

        cluster.stop(follower);
        browser.awaitText(".health.warn", "1 of 3 nodes silent");
        stall(cluster.raft(follower));
        cluster.start(follower);
        browser.awaitText(".health.warn", name(follower) + " is rejoining");
        proxy.heal();

        browser.awaitText(".health.good", "3 nodes");
    }

    @Test
    void aRestartedNodeKeepsTheUserSignedInAndMarksTheWaitsThatItHasMissed() throws Exception {
        int follower = (cluster.awaitLeader() + 1) % 3;
        startAWait("restart");
        console.open(follower, "ada", "timeline/restart");
        browser.awaitText(".wait", "waiter", "still waits");
        assertThat(browser.text(".wait")).doesNotContain("at least");
        browser.run("""
                new MutationObserver(() => { window.wasSignedOut ||= !!document.querySelector('.login'); })
                  .observe(document.body, { childList: true, subtree: true });""");

        cluster.stop(follower);
        browser.awaitText(".health.bad", "does not answer");
        stall(cluster.raft(follower));
        cluster.start(follower);
        browser.awaitText(".refusal", "has not caught up yet");
        proxy.heal();

        browser.awaitText(".wait", "at least");
        browser.awaitText(".health.good", "3 nodes");
        assertThat(browser.run("return !!window.wasSignedOut")).isEqualTo("false");
    }

    @Test
    void aNodeThatIsCutOffSaysThatItsDataMayBeOld() throws Exception {
        int leader = cluster.awaitLeader();
        int follower = (leader + 1) % 3;
        Namespace namespace = console.client("writer", "cut");
        namespace.put("/a", Value.of("before the cut"));
        console.open(follower, "ada", "tree/cut");
        browser.awaitText(".rows", "before the cut");
        browser.awaitText(".health.good", "3 nodes");
        assertThat(browser.count(".outdated")).isZero();

        stall(cluster.raft(follower));
        namespace.put("/a", Value.of("during the cut"));
        browser.awaitText(".outdated", name(follower) + " knows no leader", "may be out of date");
        browser.awaitText(".health.bad", name(follower) + " reaches no leader");
        assertThat(browser.text(".rows")).contains("before the cut");

        // Without the status of the others, the node can't know that one of them leads.
        stall(cluster.raft(follower), cluster.endpoint(leader), cluster.endpoint((leader + 2) % 3));
        browser.click("nav a", "Cluster");
        await().atMost(SOON).until(() -> browser.count(".node.silent") == 2);
        assertThat(browser.text(".health.bad")).contains(name(follower) + " reaches no leader");
        assertThat(browser.text("main")).contains("may be out of date").doesNotContain("No node leads");

        browser.click("nav a", "Tree");
        proxy.heal();
        browser.awaitText(".rows", "during the cut");
        browser.awaitText(".health.good", "3 nodes");
        assertThat(browser.count(".outdated")).isZero();
    }

    @Test
    @Tag("thorough")
    void aRecoveryIsDrawnByANodeThatSawItAndNotByOneThatReplaysIt() throws Exception {
        console.client("holder", "lost").lease("/a").acquire();
        cluster.stopAll();
        cluster.startAll();
        int leader = cluster.awaitLeader();
        int follower = (leader + 1) % 3;
        await().atMost(SOON).until(() -> cluster.node(leader).engine().state().isRecovering());
        awaitAllCaughtUp();
        console.ada().admin().endRecoveryAcceptingOverlappingLocks();
        startAWait("replay");

        openTheLastHour(follower);
        browser.awaitText(".period", "recovery");

        cluster.stop(follower);
        cluster.start(follower);
        awaitAllCaughtUp();
        openTheLastHour(follower);
        assertThat(browser.text(".period")).doesNotContain("recovery");
    }

    /** The live timeline begins shortly before its first wait. A paused one has its whole range. */
    private static void openTheLastHour(int node) {
        console.open(node, "ada", "timeline/replay");
        browser.awaitText(".wait", "waiter");
        browser.click(".filters button", "Pause");
        browser.awaitText(".filters button", "Now");
        browser.type(".filters select", "1 h");
        browser.awaitText(".filters option:checked", "1 h");
        await("an axis with steps of minutes")
                .atMost(SOON)
                .until(() -> browser.text(".lanes .axis").matches("(?s)\\s*(\\d\\d:\\d[05]){4,}\\s*"));
    }

    private static void awaitAllCaughtUp() {
        await().atMost(SOON)
                .until(() -> cluster.running().stream()
                        .map(WhatnotNode::engine)
                        .allMatch(engine ->
                                engine.hasCaughtUp() && engine.state().access().isOn()));
    }

    private static void startAWait(String namespace) throws InterruptedException {
        awaitAllCaughtUp();
        console.client("holder", namespace).lease("/a").acquire();
        console.client("waiter", namespace).lease("/a").waitTimeout(LONG).acquireAsync();
    }

    /** No byte reaches these endpoints until the proxy heals. */
    private static void stall(String... endpoints) {
        proxy.impose((from, to, link) -> {
            if (List.of(endpoints).contains(to)) {
                link.stall();
            }
        });
    }

    private static String name(int node) {
        return "n" + (node + 1);
    }
}
