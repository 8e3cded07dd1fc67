package io.whatnot.samples.demo;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Op;
import io.whatnot.client.Put;
import io.whatnot.client.Raft;
import io.whatnot.client.SubtreeCache;
import io.whatnot.client.SubtreeCache.ValuePut;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * An instance of a shop whose instances need no server: they are the cluster. One of them sets the price of apples. All know it from a cache, and
 * sell, one at a time, out of one till.
 */
final class Shop {
    private static final long NEW_PRICE_MILLIS = 50;
    private static final long SALE_MILLIS = 20;

    private Shop() {}

    /** Arguments: its own endpoint, that of the first instance, and a folder of its own. Sells until it is told anything, ends when its input does. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (NamespaceManager whatnot = NamespaceManager.builder()
                .cluster("shop")
                .withRaft(Raft.node(arguments[0])
                        .data(Path.of(arguments[2]))
                        .set("autopilot.deadAfterMillis", "5000")) // so that the demonstration is short
                .withGossip(arguments[1])
                .build()) {
            Namespace shop = whatnot.namespace("shop");
            List<Long> delaysMicros = new CopyOnWriteArrayList<>();
            SubtreeCache<Instant> prices = shop.cache("/prices", value -> Instant.parse(value.text()));
            prices.addListener((at, changes) -> changes.forEach(change -> {
                if (change instanceof ValuePut<Instant> put) {
                    delaysMicros.add(ChronoUnit.MICROS.between(put.value(), Instant.now()));
                }
            }));
            shop.leadership("/prices/apple").run(term -> {
                System.out.println("sets the price of apples, with the token " + term.token());
                while (true) { // until it is interrupted, which ends its term
                    shop.put(
                            "/prices/apple",
                            Value.of(Instant.now().toString()),
                            Put.with().lease(term));
                    Thread.sleep(NEW_PRICE_MILLIS);
                }
            });
            System.out.println("is open");
            for (long sold = 0; System.in.available() == 0; sold++) {
                sell(shop, arguments[0], sold);
                Thread.sleep(SALE_MILLIS);
            }
            System.out.println("knew of " + delaysMicros.size() + " new prices, half of them within "
                    + delaysMicros.stream().sorted().toList().get(delaysMicros.size() / 2) + " microseconds");
            while (System.in.read() >= 0) {} // stays a node of the cluster until it is told to end
        }
    }

    /** Reads what is in the till, and puts one more there. Without the lock two instances would now and then read the same. */
    private static void sell(Namespace shop, String self, long soldBefore) throws InterruptedException {
        try (LeaseContext lease = shop.lease("/till").acquire()) {
            long before = shop.get("/till")
                    .map(element -> Long.parseLong(element.value().text()))
                    .orElse(0L);
            shop.transact()
                    .then(
                            Op.put(
                                    "/till",
                                    Value.of(Long.toString(before + 1)),
                                    Put.with().lease(lease)),
                            Op.put("/sold/" + self, Value.of(Long.toString(soldBefore + 1))))
                    .commit();
        }
    }
}
