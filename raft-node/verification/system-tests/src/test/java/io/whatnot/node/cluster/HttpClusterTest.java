package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.Endpoints;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What nodes serve by HTTP, on a cluster of three of which one is stopped now and then. */
@Timeout(120)
final class HttpClusterTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    static Path folder;

    private static TestCluster cluster;
    private static NamespaceManager manager;
    private static List<String> addresses;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.of(folder, 3);
        addresses = FreePorts.endpoints(3);
        cluster.http(addresses);
        cluster.startAll();
        manager = cluster.connect("http-test");
    }

    @AfterAll
    static void stop() {
        manager.close();
        cluster.close();
    }

    private static HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return get(0, path);
    }

    private static HttpResponse<String> get(int node, String path) throws IOException, InterruptedException {
        return HTTP.send(HttpRequest.newBuilder(uri(node, path)).build(), BodyHandlers.ofString());
    }

    private static HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(uri(0, path))
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    private static URI uri(int node, String path) {
        return URI.create("http://" + addresses.get(node) + path);
    }

    // ---- health

    @Test
    void everyNodeOfARunningClusterIsReady() throws Exception {
        for (int node = 0; node < 3; node++) {
            assertThat(get(node, "/livez").statusCode()).isEqualTo(200);
            assertThat(get(node, "/readyz").statusCode()).isEqualTo(200);
            assertThat(get(node, "/healthz").body()).contains("\"ready\":true", "\"node\":\"n" + (node + 1) + "\"");
        }
    }

    @Test
    void aNodeWithoutALeaderIsAliveButNotReadyAndSaysWhy(@TempDir Path other) throws Exception {
        try (TestCluster alone = TestCluster.of(other, 3)) {
            List<String> own = FreePorts.endpoints(3);
            alone.http(own);
            alone.start(0);

            URI health = URI.create("http://" + own.get(0) + "/healthz");
            HttpResponse<String> answer =
                    HTTP.send(HttpRequest.newBuilder(health).build(), BodyHandlers.ofString());

            assertThat(answer.statusCode()).isEqualTo(503);
            assertThat(answer.body()).contains("\"ready\":false", "waits until it can reach all other nodes");
            assertThat(HTTP.send(
                                    HttpRequest.newBuilder(health.resolve("/livez"))
                                            .build(),
                                    BodyHandlers.ofString())
                            .statusCode())
                    .isEqualTo(200);
            assertThat(HTTP.send(
                                    HttpRequest.newBuilder(health.resolve("/metrics"))
                                            .build(),
                                    BodyHandlers.ofString())
                            .body())
                    .contains("whatnot_ready 0.0");
        }
    }

    /** Health checks must be answered, whoever else connects. */
    @Test
    @Tag("slow")
    void slowAndManyConnectionsOfOneAddressKeepNobodyElseOut() throws Exception {
        URI node = uri(0, "/livez");
        InetSocketAddress http = new InetSocketAddress(node.getHost(), node.getPort());
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 1_100; i++) {
                Socket socket = new Socket();
                sockets.add(socket);
                socket.connect(http);
            }
            try (Socket other = new Socket()) {
                other.bind(new InetSocketAddress("127.0.0.2", 0));
                other.setSoTimeout(10_000);
                other.connect(http);
                other.getOutputStream()
                        .write("GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThat(new String(other.getInputStream().readNBytes(15), StandardCharsets.US_ASCII))
                        .isEqualTo("HTTP/1.1 200 OK");
            }
            Socket slow = sockets.get(0);
            slow.setSoTimeout(1_000);
            long start = System.nanoTime();
            while (isOpen(slow)) {
                assertThat(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start))
                        .isLessThan(40);
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /** Sends another byte of a request that never ends. */
    private static boolean isOpen(Socket socket) {
        try {
            socket.getOutputStream().write('G');
            return socket.getInputStream().read() >= 0;
        } catch (SocketTimeoutException silent) {
            return true;
        } catch (IOException closed) {
            return false;
        }
    }

    // ---- metrics

    private static double gauge(String metrics, String name) {
        Matcher line = Pattern.compile("(?m)^" + name + " (\\S+)$").matcher(metrics);
        assertThat(line.find()).as(name).isTrue();
        return Double.parseDouble(line.group(1));
    }

    @Test
    void theApiAndTheMetricsShowCachedLeasesAndRecalls() throws Exception {
        int leader = cluster.awaitLeader();
        manager.namespace("kept").lease("/a").cached().acquire().close();
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(gauge(get(leader, "/metrics").body(), "whatnot_cached_leases"))
                        .isEqualTo(1));
        assertThat(get(leader, "/api/v1/listLocks?namespace=kept&path=/a").body())
                .contains("\"caching\":\"CACHING_CACHED\"");

        try (NamespaceManager other = cluster.connect("other")) {
            other.namespace("kept").put("/a", Value.of("1"));
        }

        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(get(leader, "/metrics").body())
                        .contains("whatnot_cached_leases 0.0\n", "whatnot_lease_recalls_total 1.0\n"));
    }

    @Test
    void metricsShowTheAgesOfTheOldestLockAndWaitUntilTheyEnd() throws Exception {
        int leader = cluster.awaitLeader();
        Namespace namespace = manager.namespace("aged");
        LeaseContext held = namespace.lease("/a").acquire();
        CompletableFuture<LeaseContext> waiting = namespace.lease("/a").acquireAsync();

        await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
            String metrics = get(leader, "/metrics").body();
            assertThat(gauge(metrics, "whatnot_oldest_wait_seconds"))
                    .isPositive()
                    .isLessThanOrEqualTo(gauge(metrics, "whatnot_oldest_lease_seconds"));
        });
        held.close();
        waiting.join().close();

        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(get(leader, "/metrics").body())
                        .contains("whatnot_oldest_wait_seconds 0.0\n", "whatnot_oldest_lease_seconds 0.0\n"));
    }

    @Test
    @Tag("slow")
    void everyNodeShowsARecoveryWhoseTimeRunsWithoutClients(@TempDir Path other) throws Exception {
        try (TestCluster lost = TestCluster.of(other, 3)) {
            List<String> own = FreePorts.endpoints(3);
            lost.http(own);
            lost.logOnDisk(false);
            lost.startAll();
            try (NamespaceManager client =
                    NamespaceManager.builder().sessionTtl(Duration.ofMinutes(2)).connect(lost.endpoints())) {
                client.namespace("app").lease("/a").acquire();
                lost.awaitSameState();
                List.of(0, 1, 2).forEach(lost::stop);
            }
            long restartMillis = System.currentTimeMillis();
            lost.startAll();
            int follower = (lost.awaitLeader() + 1) % 3;
            long first = await().atMost(Duration.ofSeconds(60))
                    .until(() -> lost.node(follower).status().getRecoveryLeftMillis(), left -> left > 0);

            await().atMost(Duration.ofSeconds(60))
                    .until(() -> lost.node(follower).status().getRecoveryLeftMillis() < first);
            assertThat(page(own.get(follower), "/healthz")).contains("\"ready\":false", "\"recoveryLeftMillis\":");
            assertThat(gauge(page(own.get(follower), "/metrics"), "whatnot_recovery_left_seconds"))
                    .isPositive();
            try (NamespaceManager client = lost.connect("operator")) {
                assertThat(client.nodes(Duration.ofSeconds(60))).hasSize(3).allSatisfy(node -> {
                    assertThat(node.recoveryLeftMillis()).isPositive();
                    assertThat(node.epoch()).isPositive();
                    assertThat(node.log()).isEqualTo("memory");
                    assertThat(node.leaderSince().orElseThrow().toEpochMilli()).isGreaterThan(restartMillis);
                });
            }
        }
    }

    private static String page(String address, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + address + path);
        return HTTP.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                .body();
    }

    @Test
    void metricsCountWhatTheClusterDoes() throws Exception {
        Namespace namespace = manager.namespace("counted");
        namespace.put("/a", Value.of("1"));
        LeaseContext held = namespace.lease("/a").acquire();
        CompletableFuture<LeaseContext> waiting = namespace.lease("/a").acquireAsync();
        await().atMost(Duration.ofSeconds(30))
                .until(() -> cluster.running().stream()
                        .allMatch(node -> node.status().getWaiting() > 0));
        TimeUnit.MILLISECONDS.sleep(100); // which is what is measured
        held.close();
        waiting.join().close();

        String all = get(0, "/metrics").body()
                + get(1, "/metrics").body()
                + get(2, "/metrics").body();

        assertThat(all)
                .containsPattern("whatnot_requests_total\\{command=\"element_put\",outcome=\"done\"\\} [1-9]")
                .containsPattern("whatnot_apply_seconds_count [1-9]")
                .containsPattern("whatnot_commit_seconds_bucket\\{le=\"\\+Inf\"\\} [1-9]")
                .containsPattern("whatnot_lease_wait_seconds_sum (0\\.)?[1-9]")
                .containsPattern("whatnot_lease_hold_seconds_sum (0\\.)?[1-9]")
                .containsPattern("whatnot_log_bytes [1-9]")
                .contains("jvm_memory_used_bytes", "process_cpu_usage");
    }

    /** Who writes an alert looks there. */
    @Test
    void theGuideDescribesEveryMetricOfOurs() throws Exception {
        String guide = Files.readString(Path.of("../../..", "docs", "servers", "monitoring.md"));
        Matcher names = Pattern.compile("(?m)^# TYPE (whatnot_\\w+) ")
                .matcher(get("/metrics").body());

        List<String> found = names.results().map(name -> name.group(1)).toList();

        assertThat(found)
                .hasSizeGreaterThan(30)
                .allSatisfy(name -> assertThat(guide).contains("`" + name + "`"));
    }

    @Test
    void everyMetricOfTheAlertsAndTheDashboardExists() throws Exception {
        // Some are there only once there is something to count.
        Namespace namespace = manager.namespace("alerts");
        namespace.put("/a", Value.of("1"));
        assertThatThrownBy(() -> namespace.put("/a", Value.of("2"), Put.with().ifAbsent()))
                .isInstanceOf(WhatnotException.class);
        String metrics = get(0, "/metrics").body()
                + get(1, "/metrics").body()
                + get(2, "/metrics").body();
        Path monitoring = Path.of("../../..", "conf", "monitoring");
        for (String file : List.of("alerts.yaml", "dashboard.json")) {
            List<String> named = Pattern.compile("\\b(?:whatnot|jvm|process)_\\w+")
                    .matcher(Files.readString(monitoring.resolve(file)))
                    .results()
                    .map(name -> name.group().replaceFirst("_bucket$", ""))
                    .toList();

            assertThat(named)
                    .hasSizeGreaterThan(5)
                    .allSatisfy(name -> assertThat(metrics).contains("# TYPE " + name + " "));
        }
    }

    // ---- the API

    @Test
    void eachReadOfTheProtocolHasAnAddress() throws Exception {
        Namespace namespace = manager.namespace("read");
        namespace.put("/a/b", Value.of("1"));
        awaitEverywhere("/api/v1/get?namespace=read&path=/a/b", "\"path\":\"/a/b\"");

        assertThat(get("/api/v1/list?namespace=read&recursive=true&values=true").body())
                .contains("\"path\":\"/a/b\"", "\"bytes\":\"MQ==\"");
        assertThat(get("/api/v1/listNamespaces").body()).contains("\"name\":\"read\"");
        awaitEverywhere("/api/v1/listSessions", "\"session\":{\"name\":");
        assertThat(get("/api/v1/listSettings?consistency=linearizable").body()).contains("elementsMax");
        assertThat(get("/api/v1/nodes").body()).contains("\"node\":\"n1\"", "\"node\":\"n2\"", "\"node\":\"n3\"");
    }

    private static void awaitEverywhere(String path, String content) {
        for (int node = 0; node < 3; node++) {
            int asked = node;
            await().untilAsserted(() -> assertThat(get(asked, path).body()).contains(content));
        }
    }

    @Test
    void wrongRequestsAreToldTheRuleAndTheWayOut() throws Exception {
        assertRefused(
                get("/api/v1/list?namespace=read&limit=many"), 400, "limit is \\\"many\\\"; write a whole number");
        assertRefused(
                get("/api/v1/list?namespace=read&colour=red"),
                400,
                "parameter \\\"colour\\\" is unknown; the parameters are: namespace, path");
        assertRefused(get("/api/v1/list?namespace=read&path=a"), 400, "INVALID_PATH");
        assertRefused(get("/api/v1/traceSession?session=99"), 400, "INVALID_ARGUMENT");
        assertRefused(get("/api/v1/list?namespace=read&path=/K%F6ln"), 400, "is not UTF-8");
        assertRefused(get("/api/v1/list?namespace=a&namespace=b"), 400, "is set 2 times");
        assertThat(raw("GET /api/v1/list%zz HTTP/1.1\r\nHost: localhost\r\n\r\n"))
                .startsWith("HTTP/1.1 400");
        assertThat(raw("GET /livez HTTP/1.1\r\nCookie: " + "x".repeat(41_000) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 431")
                .contains("the headers have more than 40960 bytes");
        assertThat(raw("GET /" + "x".repeat(33_000) + " HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 414")
                .contains("more than 32768 bytes");
        String longestPath = ("/" + "%C3%A9".repeat(127)).repeat(16);
        assertThat(get("/api/v1/get?namespace=read&path=" + longestPath).statusCode())
                .isEqualTo(200);
        assertRefused(get("/api/v2/list"), 404, "/api/v2/list does not exist");
        assertRefused(get("/api/v1/revoke"), 405, "takes POST, not GET");
        assertRefused(post("/api/v1/revoke", "{\"session\":\"x\"}"), 400, "the body is not valid JSON for AdminRevoke");
        String lease = "{\"session\":\"1\",\"sequence\":\"1\"";
        assertRefused(post("/api/v1/revoke?onlyWaiting=true", lease + "}"), 400, "put onlyWaiting into the body");
        assertRefused(post("/api/v1/revoke", lease + "},\"onlyWaiting\":true}"), 400, "not valid JSON");
        assertRefused(post("/api/v1/revoke", lease + ",\"sequence\":\"2\"}"), 400, "Duplicate");
    }

    private static void assertRefused(HttpResponse<String> answer, int status, String words) {
        assertThat(answer.body()).contains(words);
        assertThat(answer.statusCode()).isEqualTo(status);
    }

    @Test
    void hostileTextComesOutAsItWentIn() throws Exception {
        manager.namespace("hostile").put("/<script>", Value.of("x"), Put.with());

        await().untilAsserted(
                        () -> assertThat(get("/api/v1/list?namespace=hostile").body())
                                .contains("\"path\":\"/\\u003cscript\\u003e\""));
        assertThat(get("/api/v1/list?namespace=hostile").headers().firstValue("Content-Security-Policy"))
                .hasValueSatisfying(policy -> assertThat(policy).contains("default-src 'self'"));
    }

    @Test
    void aWatchTellsOfTheStateAndThenOfChanges() throws Exception {
        Namespace namespace = manager.namespace("watched");
        namespace.put("/old", Value.of("1"));
        awaitEverywhere("/api/v1/get?namespace=watched&path=/old", "/old");
        HttpResponse<Stream<String>> events = HTTP.send(
                HttpRequest.newBuilder(uri(0, "/api/v1/watch?namespace=watched&recursive=true&initialState=true"))
                        .build(),
                BodyHandlers.ofLines());
        try (Stream<String> lines = events.body()) {
            var line = lines.filter(each -> !each.isEmpty()).iterator();
            assertThat(next(line::next, "\"path\":\"/old\"")).contains("state");

            namespace.put("/new", Value.of("2"));

            assertThat(next(line::next, "\"path\":\"/new\"")).contains("CHANGE_ADDED");
        }
    }

    @Test
    void aWatchGetsManyEventsInOrder() throws Exception {
        Namespace namespace = manager.namespace("burst");
        Revision first = namespace.put("/k", Value.of("first")).revision();
        List<Long> written = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            written.add(
                    namespace.put("/k", Value.of("x".repeat(1_000))).revision().value());
        }
        Pattern revision = Pattern.compile("\"revision\":\"?(\\d+)");
        HttpRequest watch = HttpRequest.newBuilder(
                        uri(0, "/api/v1/watch?namespace=burst&recursive=true&after=" + first))
                .build();
        for (int round = 0; round < 20; round++) {
            try (Stream<String> lines = HTTP.send(watch, BodyHandlers.ofLines()).body()) {
                List<Long> seen = lines.filter(line -> line.contains("\"events\""))
                        .limit(written.size())
                        .map(line ->
                                revision.matcher(line).results().findFirst().orElseThrow())
                        .map(found -> Long.parseLong(found.group(1)))
                        .toList();
                assertThat(seen).as("in round %d", round).isEqualTo(written);
            }
        }
    }

    private static String next(java.util.function.Supplier<String> lines, String content) {
        while (true) {
            String line = lines.get();
            if (line.contains(content)) {
                return line;
            }
        }
    }

    @Test
    void aWaitThatTimedOutIsListedWithItsHolder() throws Exception {
        try (NamespaceManager client = cluster.connect("waiter");
                LeaseContext held =
                        client.namespace("past").lease("/job").label("nightly").acquire()) {
            CompletableFuture<LeaseContext> wait = client.namespace("past")
                    .lease("/job")
                    .waitTimeout(Duration.ofMillis(50))
                    .acquireAsync();
            await().until(wait::isDone);

            await().untilAsserted(() -> assertThat(
                            get("/api/v1/listWaits?namespace=past").body())
                    .contains(
                            "\"outcome\":\"WAIT_",
                            "\"blockers\":[{\"session\":\"" + held.id().session(),
                            "nightly")
                    .doesNotContain("WAIT_ONGOING"));
        }
    }

    @Test
    void anOperatorEndsALockAndItsHolderIsTold() throws Exception {
        try (NamespaceManager holder = cluster.connect("holder")) {
            LeaseContext lease =
                    holder.namespace("ended").lease("/job").label("nightly").acquire();
            await().untilAsserted(() -> assertThat(get("/api/v1/listLocks?namespace=ended&scope=scope_prefix")
                            .body())
                    .contains("nightly"));

            HttpResponse<String> answer = post(
                    "/api/v1/revoke",
                    "{\"session\":\"" + lease.id().session() + "\",\"sequence\":\""
                            + lease.id().sequence() + "\"}");

            assertThat(answer.body()).contains("done");
            await().untilAsserted(() -> assertThat(lease.isHeld()).isFalse());
            assertRefused(
                    post("/api/v1/revoke", "{\"session\":\"" + lease.id().session() + "\",\"sequence\":\"77\"}"),
                    409,
                    "LEASE_LOST");
        }
    }

    // ---- who may ask

    @Test
    void pagesOfOtherSitesNeitherReadNorChangeAnything() throws Exception {
        assertThat(raw("GET /api/v1/listNamespaces HTTP/1.1\r\nHost: evil.example:80\r\n\r\n"))
                .startsWith("HTTP/1.1 400")
                .contains("is not a name of a node of this cluster");
        HttpResponse<String> form = HTTP.send(
                HttpRequest.newBuilder(uri(0, "/api/v1/endSession"))
                        .header("Content-Type", "text/plain")
                        .POST(BodyPublishers.ofString("{\"session\":\"1\"}"))
                        .build(),
                BodyHandlers.ofString());
        assertRefused(form, 400, "the Content-Type is not JSON");
    }

    private static Socket connect(int node) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), Endpoints.port(addresses.get(node)));
    }

    private static String raw(String request) throws IOException {
        try (Socket socket = connect(0)) {
            socket.setSoTimeout(10_000);
            OutputStream out = socket.getOutputStream();
            out.write(request.getBytes(StandardCharsets.ISO_8859_1));
            out.flush();
            socket.shutdownOutput();
            try (InputStream in = socket.getInputStream()) {
                return new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        }
    }

    // ---- bad clients

    @Test
    void whatIsNotHttpIsClosedAndNobodyElseNotices() throws Exception {
        raw("\u0000\u0001 nonsense\r\n\r\n");
        raw("GET /" + "x".repeat(100_000) + " HTTP/1.1\r\n\r\n");
        raw("POST /api/v1/revoke HTTP/1.1\r\nHost: localhost\r\nContent-Length: 99999999\r\n\r\n");

        assertThat(get("/livez").statusCode()).isEqualTo(200);
    }

    @Test
    void requestsThatCameTogetherAreAnsweredInOrder() throws Exception {
        String end = " HTTP/1.1\r\nHost: localhost\r\n";
        String answers = raw("GET /livez" + end + "\r\nGET /api/v1/listNamespaces" + end + "\r\nGET /nothing" + end
                + "Connection: close\r\n\r\n");

        assertThat(answers).containsSubsequence("{\"live\":true}", "namespaces", "/nothing does not exist");
    }

    @Test
    void manyOpenConnectionsLeaveTheClusterAlone() throws Exception {
        List<Socket> open = new ArrayList<>();
        try {
            for (int i = 0; i < 1_200; i++) {
                open.add(connect(1));
            }
            manager.namespace("busy").put("/a", Value.of("1"));
            Socket last = open.get(open.size() - 1);
            last.setSoTimeout(10_000);
            assertThat(last.getInputStream().read()).isEqualTo(-1); // one too many
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
        await().untilAsserted(() -> assertThat(get(1, "/livez").statusCode()).isEqualTo(200));
    }

    @Test
    void aWatcherThatDoesNotReadCostsLittle() throws Exception {
        Namespace namespace = manager.namespace("unread");
        try (Socket socket = connect(0)) {
            socket.getOutputStream()
                    .write("GET /api/v1/watch?namespace=unread&recursive=true HTTP/1.1\r\nHost: localhost\r\n\r\n"
                            .getBytes(StandardCharsets.ISO_8859_1));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            assertThat(in.readLine()).contains("200");

            String large = "x".repeat(60_000);
            for (int i = 0; i < 500; i++) {
                namespace.put("/large", Value.of(large));
            }

            assertThat(get("/livez").statusCode()).isEqualTo(200);
        }
    }
}
