package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.core.model.Permission;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.TrialAuthority;
import io.whatnot.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A cluster with TLS and access control, its administrator ada, and a browser for its console. The tests of a class share one. */
final class SecuredConsole implements AutoCloseable {
    static final Duration SOON = Duration.ofSeconds(60);
    static final Duration LONG = Duration.ofHours(1);
    static final String PASSWORD = "a long password";

    private final Path folder;
    private final TestCluster cluster;
    private final List<String> addresses;
    private final NamespaceManager ada;
    private final Browser browser;
    private final List<NamespaceManager> clients = new ArrayList<>();

    /** Starts the nodes of a cluster, and closes them in the end. The folder gets the certificates. */
    SecuredConsole(Path folder, TestCluster cluster) throws IOException, InterruptedException {
        this.folder = folder;
        this.cluster = cluster;
        TrialAuthority authority = TrialAuthority.in(folder);
        authority.issueForNodes("node", "test", List.of("127.0.0.1"), Duration.ofDays(1));
        authority.issueForClient("ada", Duration.ofDays(1));
        addresses = FreePorts.endpoints(cluster.size());
        cluster.http(addresses);
        cluster.tls(new NodeConfig.Tls(
                folder.resolve("node.pem"), folder.resolve("node.key"), folder.resolve("ca.pem"), false));
        cluster.access(new NodeConfig.Access(List.of("ada"), null, null, null));
        cluster.startAll();
        ada = connect("setup");
        ada.access().setPassword("ada", PASSWORD.toCharArray());
        browser = Browser.start();
    }

    NamespaceManager ada() {
        return ada;
    }

    Browser browser() {
        return browser;
    }

    /** The address of a node's console. */
    String origin(int node) {
        return "https://" + addresses.get(node);
    }

    /** Connects a client with ada's rights, until {@link #endTest}. */
    Namespace client(String name, String namespace) {
        NamespaceManager client = connect(name);
        clients.add(client);
        return client.namespace(namespace);
    }

    private NamespaceManager connect(String name) {
        return NamespaceManager.builder()
                .name(name)
                .tls(Tls.trusting(folder.resolve("ca.pem"))
                        .showing(folder.resolve("ada.pem"), folder.resolve("ada.key")))
                .requestTimeout(SOON)
                .sessionTtl(SOON)
                .connect(cluster.endpoints());
    }

    /** Adds a user with {@link #PASSWORD}, and with the role "role-of-NAME". */
    void addUser(String name, Permission... permissions) throws InterruptedException {
        for (Permission permission : permissions) {
            ada.access().add("role-of-" + name, permission);
        }
        ada.access().grant(name, "role-of-" + name);
        ada.access().setPassword(name, PASSWORD.toCharArray());
    }

    /** Signs in at the first node. */
    void open(String user, String place) {
        open(0, user, place);
    }

    void open(int node, String user, String place) {
        browser.signIn(origin(node), place, user, PASSWORD);
    }

    /** Closes the test's clients, and fails if a script of the page has failed. */
    void endTest() {
        clients.forEach(NamespaceManager::close);
        clients.clear();
        assertThat(browser.errors())
                .filteredOn(error -> !error.contains("/favicon.ico")) // for /livez, which names no icon
                .allMatch(error -> error.contains("/api/v1/"), "is a request that failed");
    }

    @Override
    public void close() {
        try (cluster;
                ada) {
            browser.close();
        }
    }
}
