package io.whatnot.samples.recipes;

import io.whatnot.client.EventMultiplexer;
import io.whatnot.client.EventMultiplexer.Subscriber;
import io.whatnot.client.EventMultiplexer.WhenFull;
import io.whatnot.client.Namespace;
import io.whatnot.client.WatchSubscription;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import java.util.List;
import java.util.function.BiConsumer;

/** Shows where all vans are, to many browsers, some of which are slow. */
public record VanMap(EventMultiplexer vans) {
    public static VanMap open(Namespace namespace) {
        return new VanMap(namespace.watch("/vans").recursive().multiplex());
    }

    /** Sends a browser each van with its place, and then each move. Close what this returns when the browser has gone. */
    public WatchSubscription show(BiConsumer<String, Value> browser) {
        return vans.subscribe(1_000, WhenFull.KEEP_NEWEST, new Subscriber() {
            @Override
            public void initialState(Revision at, List<ElementView> elements) {
                elements.forEach(van -> browser.accept(van.path().name(), van.value()));
            }

            @Override
            public void events(Revision at, List<WatchEvent> events) {
                for (WatchEvent event : events) {
                    if (event.value() != null) {
                        browser.accept(event.path().name(), event.value());
                    }
                }
            }
        });
    }
}
