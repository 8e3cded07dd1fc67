package com.example.shop;

import io.whatnot.core.model.Change;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Writes an order under a lock and sees it in a watch; in the cluster at the endpoints given, or else in this process. */
public final class Main {
    private Main() {}

    public static void main(String[] endpoints) throws Exception {
        try (NamespaceManager whatnot = endpoints.length == 0
                ? NamespaceManager.local()
                : NamespaceManager.connect(String.join(",", endpoints))) {
            Namespace shop = whatnot.namespace("shop");
            CompletableFuture<Revision> seen = new CompletableFuture<>();
            shop.watch("/orders/42").changes(Change.ADDED, Change.EDITED).start((revision, events) -> seen.complete(revision));
            try (LeaseContext lease = shop.lease("/orders").prefix().acquire()) {
                shop.put("/orders/42", Value.of("paid"), Put.with().lease(lease));
            }
            System.out.println(shop.get("/orders/42").orElseThrow().value().text() + " at revision "
                    + seen.get(30, TimeUnit.SECONDS).value());
        }
    }
}
