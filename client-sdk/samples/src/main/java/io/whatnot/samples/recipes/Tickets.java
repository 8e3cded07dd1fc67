package io.whatnot.samples.recipes;

import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;

/** Gives out numbers. However many processes run, no two get the same while the cluster has its data. */
public record Tickets(Namespace shop) {
    public long next() throws Exception {
        return shop.lease("/tickets").call(lease -> {
            String last = shop.get("/tickets").map(it -> it.value().text()).orElse("0");
            long next = Long.parseLong(last) + 1;
            shop.put("/tickets", Value.of(Long.toString(next)), Put.with().lease(lease));
            return next;
        });
    }
}
