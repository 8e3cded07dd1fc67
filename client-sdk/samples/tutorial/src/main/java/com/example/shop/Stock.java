package com.example.shop;

import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import io.whatnot.spring.Current;
import io.whatnot.spring.WithLease;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Only one request at a time changes the stock, in all instances together. */
@RestController
class Stock {
    private final Namespace shop;
    private final JdbcClient database;

    Stock(Namespace shop, JdbcClient database) {
        this.shop = shop;
        this.database = database;
    }

    @PostMapping("/sell")
    @WithLease(value = "/stock", waitTimeout = "30s")
    @Transactional
    void sell(@RequestParam String customer) throws InterruptedException {
        database.sql("update product set stock = ?").param(left() - 1).update();
        shop.put("/stock", Value.of(customer), Put.with().lease(Current.lease()));
    }

    @GetMapping("/stock")
    String show() throws InterruptedException {
        String customer = shop.get("/stock").map(last -> last.value().text()).orElse("unknown");
        return left() + " left, last customer: " + customer + "\n";
    }

    private int left() {
        return database.sql("select stock from product").query(Integer.class).single();
    }
}
