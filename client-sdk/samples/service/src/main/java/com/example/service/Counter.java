package com.example.service;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import java.time.Duration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** Increments a counter of all instances under a lock, and prints "OK asked done value token" for each increment. */
@Component
class Counter {
    private static final String PATH = "/counter";
    private static final long PAUSE_MILLIS = 100;

    private final Namespace shop;
    private final Thread worker = new Thread(this::count, "counter");

    Counter(Namespace shop) {
        this.shop = shop;
    }

    @EventListener(ApplicationReadyEvent.class)
    void start() {
        worker.start();
    }

    @EventListener(ContextClosedEvent.class)
    void stop() {
        worker.interrupt();
    }

    private void count() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    increment();
                } catch (RuntimeException e) {
                    System.out.println("FAIL " + System.currentTimeMillis() + " " + e);
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void increment() throws InterruptedException {
        long asked = System.currentTimeMillis();
        try (LeaseContext lease = shop.lease(PATH).waitTimeout(Duration.ofSeconds(30)).acquire()) {
            long next = 1 + shop.get(PATH).map(count -> Long.parseLong(count.value().text())).orElse(0L);
            shop.put(PATH, Value.of(Long.toString(next)), Put.with().lease(lease));
            System.out.println("OK " + asked + " " + System.currentTimeMillis() + " " + next + " " + lease.token().value());
        }
    }
}
