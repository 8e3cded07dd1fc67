package io.whatnot.samples.recipes;

import io.whatnot.client.Namespace;
import io.whatnot.client.SubtreeCache;
import io.whatnot.core.model.Value;

/** The settings of the shop, which follow every change below {@code /config}. */
public record Configuration(SubtreeCache<String> settings) {
    /** Waits until the present settings are there. */
    public static Configuration load(Namespace shop) throws InterruptedException {
        return new Configuration(shop.cache("/config", Value::text));
    }

    public String currency() {
        return settings.get("/config/currency").orElse("EUR");
    }
}
