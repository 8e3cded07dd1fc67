package io.whatnot.samples.recipes;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Value;

/** Connects to the cluster at the endpoints given, or else to one inside this process. */
public final class FirstSteps {
    private FirstSteps() {}

    public static void main(String[] endpoints) throws InterruptedException {
        NamespaceManager.Builder client = NamespaceManager.builder()
                .name("shop-1")
                .onSessionLost(reason -> System.err.println("All locks of this process are lost: " + reason));
        try (NamespaceManager whatnot = endpoints.length == 0 ? client.local() : client.connect(endpoints[0])) {
            Namespace shop = whatnot.namespace("shop");
            shop.put("/greeting", Value.of("hello"));
            shop.get("/greeting")
                    .ifPresent(element -> System.out.println(element.value().text()));
        }
    }
}
