package com.example.service;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import java.time.Duration;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
class Orders {
    private final Namespace shop;

    Orders(Namespace shop) {
        this.shop = shop;
    }

    /** Works on an order for some time, under its lock. */
    @PostMapping("/orders/{number}")
    String complete(@PathVariable long number, @RequestParam(defaultValue = "0") long seconds) throws InterruptedException {
        String path = "/orders/" + number;
        try (LeaseContext lease = shop.lease(path).waitTimeout(Duration.ofSeconds(30)).acquire()) {
            System.out.println("WORKING " + number);
            Thread.sleep(1_000 * seconds);
            shop.put(path, Value.of("completed"), Put.with().lease(lease));
        }
        return "completed";
    }
}
