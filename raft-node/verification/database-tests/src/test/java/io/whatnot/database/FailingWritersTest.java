package io.whatnot.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three processes cache one database. One of them writes in all ways at once, each way its own product, and fails at one step of these
 * writes. Afterwards every cache equals the database (C5).
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FailingWritersTest {
    enum Fault {
        CUT_OFF,
        PAUSE,
        KILL
    }

    /** All that JPA allows, alone and inside a transaction. */
    private static final List<String> SCOPES = List.of(
            "",
            "REQUIRED",
            "REQUIRES_NEW",
            "NESTED",
            "SUPPORTS",
            "NOT_SUPPORTED",
            "NEVER",
            "REQUIRED,REQUIRED",
            "REQUIRED,REQUIRES_NEW",
            "REQUIRED,SUPPORTS",
            "REQUIRED,NOT_SUPPORTED",
            "REQUIRED,MANDATORY");

    private static final int WAYS = 2 * SCOPES.size();

    private final NamespaceManager observer = NamespaceManager.connect("127.0.0.1:" + Integer.getInteger("node.port"));
    private final List<Instance> readers = new ArrayList<>();
    private Instance writer;

    private static Instance start(String name) throws IOException {
        return new Instance(
                name,
                "writers",
                "--whatnot.session-ttl=4s",
                "--whatnot.cache.waiting-max=" + WAYS,
                "--spring.datasource.hikari.minimum-idle=1",
                "--spring.datasource.hikari.maximum-pool-size=" + 2 * WAYS);
    }

    @BeforeAll
    void start() throws IOException, SQLException {
        Database.createProducts(WAYS);
        readers.add(start("first-reader"));
        readers.add(start("second-reader"));
        writer = start("writer");
        all().forEach(Instance::awaitStart);
    }

    @AfterAll
    void stop() throws IOException {
        for (Instance instance : all()) {
            instance.close();
        }
        observer.close();
    }

    private List<Instance> all() {
        return Stream.concat(readers.stream(), Stream.ofNullable(writer)).toList();
    }

    /** The request for a product, in its way. */
    private static String inWay(int product, String route) {
        return (product % 2 == 0 ? "/open/" : "/closed/") + route + "?id=" + product + "&scopes="
                + SCOPES.get(product / 2);
    }

    /** Reads each product in its way, and then plainly. */
    private static List<Long> prices(Instance instance) {
        IntStream.range(0, WAYS).forEach(product -> instance.get(inWay(product, "price")));
        return IntStream.range(0, WAYS)
                .mapToObj(product -> instance.get("/closed/price?id=" + product))
                .toList();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollInSameThread().atMost(Duration.ofSeconds(60)).untilAsserted(assertion);
    }

    /** So a later stale value would be served, and no load can hide one. */
    private static void awaitHitsThatEqualTheDatabase(List<Instance> instances) {
        for (Instance instance : instances) {
            eventually(() -> {
                long loads = instance.get("/loads");
                assertThat(prices(instance)).isEqualTo(Database.prices());
                assertThat(instance.get("/loads")).isEqualTo(loads);
            });
        }
    }

    private void awaitEndOfTheWritersSession() {
        Namespace namespace = observer.namespace("writers");
        eventually(
                () -> assertThat(namespace.subtree("/caches")).noneMatch(element -> element.ephemeralSession() != 0 && element.actor().name().equals("writer")));
    }

    static Stream<Arguments> faults() {
        String only = System.getProperty("step", "");
        return Arrays.stream(Step.values())
                .filter(step -> only.isEmpty() || step == Step.valueOf(only))
                .flatMap(step -> Arrays.stream(Fault.values()).map(fault -> Arguments.of(fault, step)));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void everyCacheEqualsTheDatabaseAfterAWriterHasFailed(Fault fault, Step step) throws Exception {
        awaitHitsThatEqualTheDatabase(all());
        List<Long> before = Database.prices();
        Step held = step == Step.EVICTING ? Step.COMMITTED : step;
        List<CompletableFuture<HttpResponse<String>>> writes = IntStream.range(0, WAYS)
                .mapToObj(product -> writer.send("POST", inWay(product, "raise") + "&step=" + held))
                .toList();
        eventually(() -> assertThat(writer.get("/held")).isEqualTo(WAYS));
        if (held == Step.COMMITTED) {
            assertThat(Database.prices())
                    .isEqualTo(before.stream().map(price -> price + 1).toList());
        }
        if (step == Step.EVICTING) {
            writer.proxy.stall();
            writer.post("/go");
            eventually(() -> assertThat(writer.get("/held")).isZero());
        }

        switch (fault) {
            case CUT_OFF -> writer.proxy.stall();
            case PAUSE -> writer.signal("STOP");
            case KILL -> writer.signal("KILL");
        }
        awaitEndOfTheWritersSession();
        awaitHitsThatEqualTheDatabase(readers);

        if (fault == Fault.KILL) {
            writer.close();
            writer = start("writer");
            writer.awaitStart();
        } else {
            if (fault == Fault.PAUSE) {
                writer.signal("CONT");
                writer.proxy.heal();
            }
            writer.post("/go");
            if (step != Step.EVICTING) { // it commits, or refuses to, while it is still cut off
                writes.forEach(CompletableFuture::join);
            }
            writer.proxy.heal();
            writes.forEach(CompletableFuture::join);
        }
        awaitHitsThatEqualTheDatabase(all());
    }

    @Test
    void aCallerThatChangesAnEntityChangesOnlyItsCopy() {
        awaitHitsThatEqualTheDatabase(readers);
        Instance reader = readers.get(0);
        long price = reader.get("/open/price?id=0");
        reader.post("/open/scribble?id=0");
        assertThat(reader.get("/open/price?id=0")).isEqualTo(price);
    }
}
