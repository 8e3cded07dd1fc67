package io.whatnot.node.cluster;

import static io.whatnot.node.cluster.SecuredConsole.LONG;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.StartsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes the manual's pictures of the console into docs/images: {@code scripts/test ConsolePictures}. No build runs it.
 * A small shop works for three minutes first, so that the charts and the timeline have something to show.
 */
@Timeout(600)
@NeedsBrowser
@StartsProcesses
final class ConsolePictures {
    private static final Path IMAGES = Path.of("../../../docs/images");
    private static final int ROUNDS = 6;
    private static final int ROUND_SECONDS = 30;

    private final Random random = new Random(1);

    @Test
    void write(@TempDir Path folder) throws Exception {
        try (SecuredConsole console = new SecuredConsole(folder, TestCluster.of(folder.resolve("cluster"), 3))) {
            runTheShop(console);
            Browser browser = console.browser();

            console.open("ada", "cluster");
            browser.awaitText(".chart", "Commit latency");
            save(browser, "cluster");
            console.open("ada", "tree/shop/orders/eu/1001");
            browser.awaitText(".details .held", "nightly-report");
            browser.awaitText(".rows", "1005", "indexer");
            save(browser, "tree");
            browser.click("nav a", "Locks");
            browser.awaitText(".graph", "nightly-report");
            save(browser, "locks");
            console.open("ada", "timeline/shop/jobs");
            browser.click(".wait button", "billing");
            browser.awaitText(".blocker", "indexer");
            save(browser, "timeline");
            browser.click("nav a", "Sessions");
            browser.click(".list button", "billing-0");
            browser.awaitText(".details", "holds");
            save(browser, "sessions");
            browser.click("nav a", "Events");
            browser.awaitText(".events td", "/stock/");
            save(browser, "events");
            console.endTest();
        }
    }

    private void runTheShop(SecuredConsole console) throws InterruptedException {
        Namespace deploy = console.client("deploy", "shop");
        for (String path : List.of("/config/currency", "/jobs/invoices", "/services/checkout", "/orders/us/1000")) {
            deploy.put(path, Value.of("on"));
        }
        for (int i = 0; i < 6; i++) {
            deploy.put("/orders/eu/100" + i, Value.of("{\"total\":%d.90,\"state\":\"open\"}".formatted(19 + 7 * i)));
        }
        Namespace indexer = console.client("indexer", "shop");
        List<Namespace> billing = List.of(console.client("billing-0", "shop"), console.client("billing-1", "shop"));
        List<Namespace> pods = Stream.of("m8zpl", "r5t9w", "x2k4q")
                .map(pod -> console.client("checkout-7d9f8b6c5-" + pod, "shop"))
                .toList();
        indexer.lease("/search/rebuild").owner("main").acquire();
        for (int round = 0; round < ROUNDS; round++) {
            if (round == ROUNDS / 2) {
                blockTheOrders(console.client("nightly-report", "shop"), billing.get(0), pods);
            }
            LeaseContext jobs = indexer.lease("/jobs")
                    .prefix()
                    .owner("main")
                    .label("reindex")
                    .acquire();
            billing.get(round % 2)
                    .lease("/jobs/invoices")
                    .owner("scheduler")
                    .label("invoice run")
                    .waitTimeout(round == 2 ? Duration.ofSeconds(5) : LONG)
                    .acquireAsync()
                    .thenCompose(LeaseContext::releaseAsync);
            int heldSeconds = 6 + random.nextInt(18);
            sell(pods, heldSeconds);
            jobs.close();
            sell(pods, ROUND_SECONDS - heldSeconds);
        }
    }

    private static void blockTheOrders(Namespace report, Namespace billing, List<Namespace> pods)
            throws InterruptedException {
        report.lease("/orders/eu").prefix().owner("main").label("EU report").acquire();
        billing.lease("/orders/us/1000").owner("thread-45").acquire();
        billing.lease("/orders/eu/1003").owner("thread-45").waitTimeout(LONG).acquireAsync();
        for (int i = 0; i < 20; i++) {
            pods.get(i % pods.size())
                    .lease(List.of("/orders/eu/1001", "/orders/eu/1004", "/orders/eu/1001", "/orders/us/1000")
                            .get(i % 4))
                    .owner("thread-" + (100 + i))
                    .label("charge order")
                    .waitTimeout(LONG)
                    .acquireAsync();
        }
    }

    private void sell(List<Namespace> pods, int seconds) throws InterruptedException {
        for (int i = 0; i < seconds; i++) {
            Namespace pod = pods.get(random.nextInt(pods.size()));
            String cart = "/carts/" + (4700 + random.nextInt(100));
            pod.put(cart, Value.of("{\"items\":" + (1 + random.nextInt(4)) + "}"));
            pod.put(
                    random.nextBoolean() ? "/stock/lamp" : "/stock/desk",
                    Value.of(Integer.toString(random.nextInt(80))));
            pod.get("/config/currency");
            if (random.nextInt(3) == 0) {
                pod.lease(cart).label("payment").acquire().close();
                pod.delete(cart);
            }
            Thread.sleep(500 + random.nextInt(1_000));
        }
    }

    private static void save(Browser browser, String view) throws IOException {
        for (String scheme : List.of("light", "dark")) {
            Files.write(IMAGES.resolve("console-" + view + "-" + scheme + ".webp"), browser.picture(scheme));
        }
    }
}
