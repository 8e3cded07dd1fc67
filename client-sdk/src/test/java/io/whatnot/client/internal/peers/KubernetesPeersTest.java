package io.whatnot.client.internal.peers;

import static io.whatnot.client.internal.peers.FakeNetwork.addresses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import io.whatnot.client.Peers;
import io.whatnot.core.embedded.RestorableStore;
import io.whatnot.core.platform.Platform.Fate;
import io.whatnot.core.platform.Platform.Identity;
import io.whatnot.core.platform.Platform.RecordStore;
import io.whatnot.core.platform.Platform.RecordStore.Version;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The instance under test is in the pod "me". It asks for the fate of a process in "other". */
final class KubernetesPeersTest {
    private static final String ONE_CONTAINER = "'containers': [{'name': 'app'}]";
    private static final String LEASE = "leases/whatnot-shop";

    private final FakeApiServer api = new FakeApiServer();
    private final FakeNetwork network = new FakeNetwork();
    private final Map<String, String> variables = new HashMap<>();
    private final Path account;
    private InstantSource clock = InstantSource.fixed(time(30).plusMillis(500));
    private Duration timeout = Duration.ofMinutes(1);

    KubernetesPeersTest(@TempDir Path account) throws IOException {
        this.account = account;
    }

    @BeforeEach
    void runInAPod() throws IOException {
        Files.writeString(account.resolve("token"), "first");
        Files.writeString(account.resolve("namespace"), "prod");
        variables.put("WHATNOT_KUBERNETES_API", api.url());
        variables.put("WHATNOT_KUBERNETES_ACCOUNT", account.toString());
        variables.put("HOSTNAME", "me");
        show("me", "uid-me", ONE_CONTAINER, "Running", running(10));
        list(100, listed("me", "10.0.0.1"));
    }

    @AfterEach
    void stop() {
        api.close();
    }

    // ---- finding the instances

    @Test
    void listsThePodsThatHaveAnAddress() throws IOException {
        list(100, listed("me", "10.0.0.1"), listed("b", "2001:db8:0::2"), listed("c", ""), listed("d", "10.0.0.1"));
        assertThat(peers().endpoints()).containsExactly("10.0.0.1:7400", "[2001:db8::2]:7400");
        assertThat(api.last().query()).contains("labelSelector=app=shop").doesNotContain("resourceVersion");
    }

    @Test
    void thePortIsThatOfTheOptionOrElseOfTheOwnAddress() throws IOException {
        variables.put("WHATNOT_ADDRESS", "10.0.0.1:7500");
        assertThat(peers().endpoints()).containsExactly("10.0.0.1:7500");
        assertThat(peers().port(7600).endpoints()).containsExactly("10.0.0.1:7600");
    }

    @Test
    void thereIsAFenceByDefaultAndOtherOptionsKeepIt() {
        assertThat(peers().fencedAfter()).contains(Duration.ofSeconds(20));
        assertThat(peers().fenceAfter(Duration.ofSeconds(30)).port(7600).fencedAfter())
                .contains(Duration.ofSeconds(30));
        assertThatThrownBy(() -> peers().fenceAfter(Duration.ofSeconds(1)))
                .hasMessageContaining("from 5 seconds to 10 minutes");
    }

    @Test
    void theOwnAddressIsTheReportedOneIfThePodHasIt() throws IOException {
        network.listed = addresses("10.96.0.1");
        network.sources = addresses("10.0.0.9");
        network.own = addresses("10.0.0.9", "10.0.0.1");
        assertThat(peers().ownEndpoint()).isEqualTo("10.0.0.1:7400");
        network.own = addresses("10.0.0.9");
        assertThat(peers().ownEndpoint()).isEqualTo("10.0.0.9:7400");
        network.sources = List.of();
        assertThatIOException().isThrownBy(peers()::ownEndpoint).withMessageContaining("WHATNOT_ADDRESS");
    }

    @Test
    void startsBeforeItsAddressIsReportedAndWhileTheApiIsDown() throws IOException {
        network.listed = addresses("10.96.0.1");
        network.sources = addresses("10.0.0.9");
        list(100, listed("me", ""));
        assertThat(peers().endpoints()).containsExactly("10.0.0.9:7400");
        api.fail("GET pods/me", 503, "ServiceUnavailable", "starting");
        assertThat(peers().ownEndpoint()).isEqualTo("10.0.0.9:7400");
    }

    @Test
    void readsTheTokenForEachRequest() throws IOException {
        Peers peers = peers();
        peers.endpoints();
        assertThat(api.last().authorization()).isEqualTo("Bearer first");
        Files.writeString(account.resolve("token"), "\uFEFFsecond \r\n");
        peers.endpoints();
        assertThat(api.last().authorization()).isEqualTo("Bearer second");
    }

    @Test
    void theTokenNamesThePodWhenTheHostNameDoesNot() throws IOException {
        variables.put("HOSTNAME", "machine-1");
        assertThatIOException().isThrownBy(peers()::identify).withMessageContainingAll("no pod machine-1", "POD_NAME");
        issueToken("me", "uid-me");
        assertThat(peers().identify().sandbox()).isEqualTo("uid-me");
        issueToken("me", "uid-of-an-earlier-pod");
        assertThatIOException().isThrownBy(peers()::identify).withMessageContaining("another pod has its name");
    }

    @Test
    void variablesMayHaveBlanksAndQuotes() throws IOException {
        variables.put("HOSTNAME", "machine-1");
        variables.put("POD_NAME", " \"me\"\r");
        variables.put("WHATNOT_KUBERNETES_API", "'" + api.url() + "/'");
        variables.put("WHATNOT_KUBERNETES_CONTAINER", " ");
        assertThat(peers().identify())
                .isEqualTo(new Identity(
                        "uid-me", "pod=prod/me version=0 container=app ran=1800000030500", "machine-1", "west"));
    }

    @Test
    void findsTheApiOfAPod() {
        assertThat(new KubernetesOptions(
                                Map.of("KUBERNETES_SERVICE_HOST", "fd00::1", "KUBERNETES_SERVICE_PORT", "6443"))
                        .apiServer())
                .hasValueSatisfying(url -> assertThat(url).hasToString("https://[fd00::1]:6443"));
    }

    @Test
    void spellingsOfOneSelectorAreOneService() {
        assertThat(peers(" tier in (a, b) , app == shop").service())
                .isEqualTo("the pods with app=shop,tier in (a,b) in the namespace prod");
        assertThat(peers().namespace("test").service()).isNotEqualTo(peers().service());
    }

    // ---- proofs

    @Test
    void aPodThatIsGoneOrReplacedProvesNothing() throws IOException {
        Identity other = other(ONE_CONTAINER, running(20));
        assertThat(peers().fateOf(other).hasEnded()).isFalse();
        assertThat(peers().fateOf(other).reason()).contains("other is Running");
        Fate unknown = Fate.unknown("its pod other is gone, but the process may still run");
        show("other", "uid-next", ONE_CONTAINER, "Running", running(90));
        assertThat(peers().fateOf(other)).isEqualTo(unknown);
        api.forget("GET pods/other");
        assertThat(peers().fateOf(other)).isEqualTo(unknown);
    }

    @Test
    void onlyKubernetesCanSayThatAPodIsGone() throws IOException {
        Identity other = other(ONE_CONTAINER, running(20));
        list(100);
        for (String body : List.of(
                "<html>Not Found</html>",
                "{'kind': 'Status', 'reason': 'NotFound', 'details': {}}",
                "{'kind': 'Status', 'reason': 'NotFound', 'details': {'kind': 'namespaces', 'name': 'other'}}")) {
            api.answer("GET pods/other", 404, body);
            assertThatIOException().isThrownBy(() -> peers().fateOf(other)).withMessageContaining("404");
        }
        api.answer("GET pods/other", 200, "{}");
        assertThatIOException().isThrownBy(() -> peers().fateOf(other)).withMessageContaining("proxy");
    }

    @Test
    void anInstanceInTheWrongPlaceProvesNothing() throws IOException {
        Identity other = other(ONE_CONTAINER, running(20));
        show("other", "uid-other", ONE_CONTAINER, "Running", running(90));
        assertThat(peers().fateOf(other).hasEnded()).isTrue();
        assertThat(peers().namespace("test").fateOf(other).hasEnded()).isFalse();
        assertThat(peers().fateOf(Identity.UNKNOWN).hasEnded()).isFalse();
    }

    @Test
    void aFailedPodHasEndedWhenItsContainersHave() throws IOException {
        Identity other = other(ONE_CONTAINER, running(20));
        show("other", "uid-other", ONE_CONTAINER, "Failed", running(20));
        assertThat(peers().fateOf(other).hasEnded()).isFalse();
        show("other", "uid-other", ONE_CONTAINER, "Failed", "'state': {'waiting': {}}");
        assertThat(peers().fateOf(other).hasEnded()).isFalse();
        show("other", "uid-other", ONE_CONTAINER, "Failed", "'state': {'terminated': {'finishedAt': null}}");
        assertThat(peers().fateOf(other).hasEnded()).isTrue();
    }

    @Test
    void theEndOfItsContainerProvesTheEnd() throws IOException {
        Identity other = other(ONE_CONTAINER, running(20));
        assertThat(hasEnded(other, "'state': " + terminated(31))).isTrue();
        assertThat(hasEnded(other, "'state': {'waiting': {}}, 'lastState': " + terminated(31)))
                .isTrue();
        assertThat(hasEnded(other, running(32))).isTrue();
        assertThat(hasEnded(other, "'state': {'terminated': {'reason': 'ContainerStatusUnknown', 'finishedAt': null}}"))
                .isFalse();
    }

    @Test
    void theEndOfAnEarlierContainerProvesNothing() throws IOException {
        Identity other = other(ONE_CONTAINER, running(5)); // the status still shows the earlier container
        assertThat(hasEnded(other, "'state': " + terminated(30))).isFalse();
        assertThat(hasEnded(other, "'state': {'waiting': {}}, 'lastState': " + terminated(30)))
                .isFalse();
        assertThat(hasEnded(other, "'restartCount': 1, " + running(30) + ", 'lastState': " + terminated(30)))
                .isFalse();
        assertThat(hasEnded(other, "'state': " + terminated(40))).isTrue();
    }

    @Test
    void aClockThatWasSetBackProvesNothing() throws IOException {
        Identity other = other(ONE_CONTAINER, running(90));
        assertThat(hasEnded(other, running(90))).isFalse();
        assertThat(hasEnded(other, running(25) + ", 'lastState': " + terminated(100)))
                .isFalse();
    }

    @Test
    void theClockOfTheAskingMachineDoesNotMatter() throws IOException {
        Identity other = other(ONE_CONTAINER, running(20));
        for (int second : new int[] {-100_000, 100_000}) {
            clock = InstantSource.fixed(time(second));
            assertThat(hasEnded(other, running(20))).isFalse();
            assertThat(hasEnded(other, "'state': " + terminated(31))).isTrue();
        }
    }

    @Test
    void aProcessWaitsUntilItsContainerIsReported() {
        assertThatIOException()
                .isThrownBy(() -> other(ONE_CONTAINER, "'state': {'waiting': {}}, 'lastState': " + terminated(10)))
                .withMessageContaining("has not yet reported");
    }

    @Test
    void ofSeveralContainersOnlyTheNamedOneCounts() throws IOException {
        String withSidecar = ONE_CONTAINER + ", 'initContainers': [{'name': 'mesh', 'restartPolicy': 'Always'}]";
        Identity unnamed = other(withSidecar, running(20));
        assertThat(hasEnded(unnamed, "'state': " + terminated(31))).isFalse();
        assertThat(peers().fateOf(unnamed).reason()).contains("WHATNOT_KUBERNETES_CONTAINER");
        assertThat(hasEnded(other(ONE_CONTAINER + ", 'initContainers': [{'name': 'setup'}]", running(20)), running(40)))
                .isTrue();
        variables.put("WHATNOT_KUBERNETES_CONTAINER", "app");
        assertThat(hasEnded(other(withSidecar, running(20)), "'state': " + terminated(31)))
                .isTrue();
        assertThatIOException()
                .isThrownBy(peers().container("shop")::identify)
                .withMessageContainingAll("no container shop", "[app]");
    }

    // ---- the record

    @Test
    void writesTheRecordOnlyIfNobodyElseHas() throws IOException {
        RecordStore record = record();
        assertThat(record.read()).isEmpty();
        api.answer("POST leases", 201, "{'kind': 'Lease'}");
        assertThat(record.create("a \"text\"\n\u00e9")).isTrue();
        String stored = api.last().body().replace("\"name\"", "\"uid\": \"u\", \"resourceVersion\": \"7\", \"name\"");
        api.answer("GET " + LEASE, 200, stored);
        Version read = record.read().orElseThrow();
        assertThat(read.text()).isEqualTo("a \"text\"\n\u00e9");
        api.fail("POST leases", 409, "AlreadyExists", "");
        assertThat(record.create("b")).isFalse();

        assertThat(record.replace(read, "b")).as("deleted").isFalse();
        api.fail("PUT " + LEASE, 409, "Conflict", "");
        assertThat(record.replace(read, "b")).isFalse();
        api.answer("PUT " + LEASE, 200, "{'kind': 'Lease'}");
        assertThat(record.replace(read, "b")).isTrue();
        assertThat(api.last().body())
                .contains("\"uid\":\"u\"", "\"resourceVersion\":\"7\"", "previous-version\":\"7\"");
    }

    @Test
    void aWriteWhoseAnswerIsLostIsNotRepeated() throws IOException {
        showLease("", "");
        api.on("POST leases", HttpExchange::close);
        api.on("PUT " + LEASE, HttpExchange::close);
        assertThatIOException().isThrownBy(() -> record().create("a"));
        assertThatIOException().isThrownBy(() -> record().replace(new Version("a", "u 7"), "b"));
        assertThat(api.requests)
                .filteredOn(request -> !request.line().startsWith("GET"))
                .hasSize(2);
    }

    private void showLease(String metadata, String annotations) {
        api.answer(
                "GET " + LEASE,
                200,
                "{'kind': 'Lease', 'metadata': {'name': 'whatnot-shop', 'uid': 'u', 'resourceVersion': '7', " + metadata
                        + " 'annotations': {" + annotations + " 'whatnot.io/record': 'with uid-other',"
                        + " 'whatnot.io/service': '" + peers().service() + "'}}}");
    }

    @Test
    void aWriteKeepsWhatOthersHaveAddedToTheLease() throws IOException {
        showLease(
                "'labels': {'backup': 'no'}, 'finalizers': ['keep'], 'ownerReferences': [{'uid': 'o', 'controller': true}],",
                "'note': 'ours',");
        api.answer("PUT " + LEASE, 200, "{'kind': 'Lease'}");
        RecordStore record = record();
        assertThat(record.replace(record.read().orElseThrow(), "b")).isTrue();
        assertThat(api.last().body().replace('"', '\''))
                .contains("'labels':{'backup':'no'}", "'finalizers':['keep']", "'controller':true", "'note':'ours'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'whatnot.io/uid': 'of-the-backup',", "'whatnot.io/previous-version': '60',"})
    void aRestoredRecordIsNotIntact(String annotation) throws IOException {
        RestorableStore record = (RestorableStore) record();
        showLease("", "'whatnot.io/uid': 'u', 'whatnot.io/previous-version': '6',");
        assertThat(record.inspect().isIntact()).isTrue();

        showLease("", annotation);
        assertThat(record.inspect().isIntact()).isFalse();
    }

    @Test
    void anOverloadedApiIsSparedForAsLongAsItAsks() throws IOException {
        AtomicReference<Instant> now = new AtomicReference<>(time(30));
        clock = now::get;
        Peers peers = peers();
        api.on("GET pods", exchange -> {
            exchange.getResponseHeaders().add("Retry-After", "10");
            exchange.sendResponseHeaders(429, -1);
            exchange.close();
        });
        assertThatIOException().isThrownBy(peers::endpoints).withMessageContaining("429");
        list(100, listed("me", "10.0.0.1"));
        now.set(time(39));
        assertThatIOException().isThrownBy(peers::endpoints).withMessageContaining("429");
        assertThat(api.requests).hasSize(1);
        api.answer("POST leases", 201, "{'kind': 'Lease'}");
        assertThat(peers.recordOf("shop").orElseThrow().create("a"))
                .as("the Lease is not paused with the pods")
                .isTrue();

        now.set(time(46));
        assertThat(peers.endpoints()).hasSize(1);
    }

    @Test
    void theZoneIsThatOfTheNodeIfItMayBeRead() throws IOException {
        api.answer(
                "GET pods/me",
                200,
                "{'kind': 'Pod', 'metadata': {'name': 'me', 'uid': 'uid-me'}, 'spec': {'nodeName': 'machine-1'}}");
        api.fail("GET /api/v1/nodes/machine-1", 403, "Forbidden", "no");
        assertThat(peers().identify().zone()).isEmpty();
        api.answer(
                "GET /api/v1/nodes/machine-1",
                200,
                "{'kind': 'Node', 'metadata': {'name': 'machine-1', 'uid': 'n', 'labels': {'topology.kubernetes.io/zone': 'b'}}}");
        assertThat(peers().identify().zone()).isEqualTo("b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'readinessProbe': {'periodSeconds': 2}                                     | 45 | 0
            'lifecycle': {'preStop': {'sleep': {'seconds': 10}}}                       | 35 | 1
            'lifecycle': {'preStop': {'exec': {'command': ['sh', '-c', 'sleep 50']}}}  | 0  | 1
            """)
    void readsTheGracePeriodAndMissesAProbe(String ofContainer, int seconds, int warnings) throws IOException {
        String spec = "'restartPolicy': 'Always', 'terminationGracePeriodSeconds': 45, 'containers': [{'name': 'app', "
                + ofContainer + "}]";
        show("me", "uid-me", spec, "Running", running(10));
        assertThat(peers().replacement().gracePeriod()).contains(Duration.ofSeconds(seconds));
        assertThat(peers().replacement().warnings()).hasSize(warnings).allMatch(it -> it.contains("readiness probe"));
    }

    @Test
    void refusesALeaseThatIsNotOurs() {
        String lease = "{'kind': 'Lease', 'metadata': {'name': 'whatnot-shop', 'uid': 'u', 'annotations': {%s}}}";
        api.answer("GET " + LEASE, 200, lease.formatted(""));
        assertThatIOException().isThrownBy(record()::read).withMessageContainingAll("not Whatnot's", "another name");
        api.answer("GET " + LEASE, 200, lease.formatted("'whatnot.io/record': 'a', 'whatnot.io/service': 'the carts'"));
        assertThatIOException()
                .isThrownBy(record()::read)
                .withMessageContainingAll("the carts", "app=shop", "own cluster name");
        api.answer("GET " + LEASE, 404, "no route");
        assertThatIOException().isThrownBy(record()::read).withMessageContaining("proxy");
    }

    @Test
    void eachClusterHasALeaseOfItsOwn() {
        assertThat(LeaseRecord.nameOf("shop-2")).isEqualTo("whatnot-shop-2");
        assertThat(LeaseRecord.nameOf("Shop")).isEqualTo("whatnot-shop.d00aae6b7fbf77a4566d");
        assertThat(Stream.of(
                                "shop",
                                "Shop",
                                "shop-",
                                "shop.",
                                "a_b",
                                "a-b",
                                "a--b",
                                "../x",
                                "",
                                "\u5e97",
                                "x".repeat(300))
                        .map(LeaseRecord::nameOf))
                .doesNotHaveDuplicates()
                .allMatch(name -> name.length() <= 253 && name.matches("[a-z0-9-]*[a-z0-9](\\.[0-9a-f]+)?"));
    }

    // ---- messages

    @Test
    void saysThatItIsNotInAPod() throws IOException {
        Files.delete(account.resolve("token"));
        assertThatIOException()
                .isThrownBy(peers()::ownEndpoint)
                .withMessageContainingAll("token", "automountServiceAccountToken");
        variables.remove("WHATNOT_KUBERNETES_API");
        assertThatIOException()
                .isThrownBy(peers()::ownEndpoint)
                .withMessageContainingAll("needs a pod", "NamespaceManager.local()");
    }

    @Test
    void printsTheRuleThatTheRoleLacks() {
        api.fail("GET pods", 403, "Forbidden", "User shop cannot list");
        assertThatIOException()
                .isThrownBy(peers()::ownEndpoint)
                .withMessageContainingAll("User shop cannot list", "resources: [pods], verbs: [get, list]");
        api.fail("POST leases", 403, "Forbidden", "User shop cannot create");
        assertThatIOException()
                .isThrownBy(() -> record().create("a"))
                .withMessageContaining("resources: [leases], verbs: [create, get, update]");
        api.fail("POST leases", 401, "Unauthorized", "Unauthorized");
        assertThatIOException().isThrownBy(() -> record().create("a")).withMessageContaining("refuses the token");
    }

    @Test
    void saysThatTheLabelsAreWrong() {
        list(100, listed("other", "10.0.0.2"));
        assertThatIOException()
                .isThrownBy(peers("app=cart")::ownEndpoint)
                .withMessageContainingAll("me is not one of the pods with app=cart", "labels are app=shop");
        api.fail("GET pods", 400, "BadRequest", "unable to parse requirement");
        assertThatIOException()
                .isThrownBy(peers("a b")::ownEndpoint)
                .withMessageContainingAll("\"a b\"", "unable to parse");
    }

    @Test
    void saysThatTheApiIsDownOrSlow() {
        api.fail("GET pods", 429, "TooManyRequests", "later");
        assertThatIOException().isThrownBy(peers()::endpoints).withMessageContainingAll("429", "load");
        api.on("GET pods", HttpExchange::close);
        assertThatIOException().isThrownBy(peers()::endpoints).withMessageContainingAll(api.url(), "not reachable");
        api.on("GET pods", exchange -> {});
        timeout = Duration.ofMillis(20);
        assertThatIOException().isThrownBy(peers()::endpoints).withMessageContaining("did not answer within");
    }

    @Test
    void givesUpAnAnswerThatTricklesIn() {
        list(100, Collections.nCopies(1_000, listed("me", "10.0.0.1")).toArray(String[]::new));
        AtomicLong seconds = new AtomicLong();
        clock = () -> Instant.ofEpochSecond(seconds.addAndGet(20));
        assertThatIOException().isThrownBy(peers()::endpoints).withMessageContaining("did not answer within");
    }

    @Test
    void theTimeForAnAnswerBeginsWithIt() throws IOException {
        clock = () -> time(3_600 * api.requests.size());
        assertThat(peers().endpoints()).hasSize(1);
    }

    @Test
    void boundsTheAnswers() {
        list(100, Collections.nCopies(1_001, listed("me", "10.0.0.1")).toArray(String[]::new));
        assertThatIOException().isThrownBy(peers()::endpoints).withMessageContaining("limit is 1000");
        list(100, Collections.nCopies(50_000, "{}").toArray(String[]::new));
        assertThatIOException().isThrownBy(peers()::endpoints).withMessageContaining("too large to keep");
        api.on("GET pods", exchange -> {
            byte[] blanks = " ".repeat(1 << 20).getBytes(StandardCharsets.UTF_8);
            try (exchange) {
                exchange.sendResponseHeaders(200, 2L * KubernetesApi.ANSWER_BYTES_MAX);
                for (int i = 0; i < 2 * KubernetesApi.ANSWER_BYTES_MAX / blanks.length; i++) {
                    exchange.getResponseBody().write(blanks);
                }
            }
        });
        assertThatIOException().isThrownBy(peers()::endpoints).withMessageContaining("limit of 64 MiB");
    }

    @Test
    void refusesBadArguments() {
        for (String labels : List.of("", " ", ",", "app: shop", "app=\"shop\"")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> peers(labels))
                    .withMessageContaining("such as app=shop");
        }
        for (String url : List.of("api.test:443", "http://api.test", "https://", "https://api.test:70000")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> peers().apiServer(url))
                    .withMessageContaining("https://host:port");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> peers().pod("../x"))
                .withMessageContaining("not a name");
        assertThatIllegalArgumentException().isThrownBy(() -> peers().port(0)).withMessageContaining("from 1 to 65534");
    }

    private Peers.Kubernetes peers() {
        return peers("app=shop");
    }

    private Peers.Kubernetes peers(String labels) {
        return new KubernetesPeers(
                labels, new KubernetesOptions(variables), new KubernetesPeers.Surroundings(network, clock, timeout));
    }

    private RecordStore record() {
        return peers().recordOf("shop").orElseThrow();
    }

    /** The identity of a process in "other" that reads this status at the second 30.5. */
    private Identity other(String spec, String status) throws IOException {
        show("other", "uid-other", spec, "Running", status);
        return peers().pod("other").identify();
    }

    private boolean hasEnded(Identity other, String status) throws IOException {
        show("other", "uid-other", ONE_CONTAINER, "Running", status);
        return peers().fateOf(other).hasEnded();
    }

    private void show(String pod, String uid, String spec, String phase, String status) {
        api.answer("GET pods/" + pod, 200, """
                {'kind': 'Pod',
                 'metadata': {'name': '%s', 'uid': '%s', 'resourceVersion': '50',
                              'labels': {'app': 'shop', 'topology.kubernetes.io/zone': 'west'}},
                 'spec': {'nodeName': 'machine-1', %s},
                 'status': {'phase': '%s', 'podIP': '10.0.0.1', 'containerStatuses': [{'name': 'app', %s}]}}
                """.formatted(pod, uid, spec, phase, status));
    }

    private void list(int version, String... pods) {
        api.answer(
                "GET pods",
                200,
                "{'kind': 'PodList', 'metadata': {'resourceVersion': '" + version + "'}, 'items': ["
                        + String.join(",", pods) + "]}");
    }

    private void issueToken(String pod, String uid) throws IOException {
        byte[] claims = Json.write(Map.of("kubernetes.io", Map.of("pod", Map.of("name", pod, "uid", uid))));
        Files.writeString(
                account.resolve("token"),
                "head." + Base64.getUrlEncoder().withoutPadding().encodeToString(claims) + ".signature");
    }

    private static String listed(String name, String address) {
        return "{'metadata': {'name': '" + name + "'}, 'spec': {'a': [{}]}, 'status': {'podIP': '" + address + "'}}";
    }

    private static String running(int since) {
        return "'state': {'running': {'startedAt': '" + time(since) + "'}}";
    }

    private static String terminated(int at) {
        return "{'terminated': {'finishedAt': '" + time(at) + "'}}";
    }

    private static Instant time(int second) {
        return Instant.ofEpochSecond(1_800_000_000L + second);
    }
}
