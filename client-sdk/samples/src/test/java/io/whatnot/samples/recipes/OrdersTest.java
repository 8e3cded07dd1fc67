package io.whatnot.samples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.samples.json.Orders;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The recipe of docs/applications/java.md for objects as values. */
@Timeout(60)
final class OrdersTest {
    private final NamespaceManager whatnot = NamespaceManager.local();
    private final Namespace shop = whatnot.namespace("shop");

    @AfterEach
    void close() {
        whatnot.close();
    }

    @Test
    void anOrderIsFoundAsItWasSaved() throws Exception {
        Orders orders = new Orders(shop);
        Orders.Order order = new Orders.Order("ann", 3);
        orders.save("42", order);
        assertThat(orders.find("42")).contains(order);
        assertThat(orders.find("43")).isEmpty();
    }
}
