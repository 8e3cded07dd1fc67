package io.whatnot.samples.spring;

import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.stereotype.Service;

/** Gives numbers to orders. However many processes run, each number is given once while the cluster has its data. */
@SpringBootApplication
public class ShopApplication {
    public static void main(String[] arguments) {
        SpringApplication.run(ShopApplication.class, arguments);
    }

    @Service
    public static class Orders {
        private final Namespace shop;

        public Orders(Namespace shop) {
            this.shop = shop;
        }

        public long nextNumber() throws Exception {
            return shop.lease("/orders/last").call(lease -> {
                long next = shop.get("/orders/last")
                                .map(last -> Long.parseLong(last.value().text()))
                                .orElse(0L)
                        + 1;
                shop.put(
                        "/orders/last",
                        Value.of(Long.toString(next)),
                        Put.with().lease(lease));
                return next;
            });
        }
    }
}
