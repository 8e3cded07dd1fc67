package io.whatnot.samples.recipes;

import io.whatnot.client.KeptElement;
import io.whatnot.client.Namespace;
import io.whatnot.client.SubtreeCache;
import io.whatnot.core.model.Value;
import java.util.List;

/** The running instances of a service. */
public record Service(SubtreeCache<String> instances) {
    /** Adds an instance, for as long as this process runs. Close what this returns before the process stops taking requests. */
    public static KeptElement register(Namespace namespace, String service, String address)
            throws InterruptedException {
        return namespace.keep("/services/" + service + "/" + address, Value.of(address));
    }

    public static Service find(Namespace namespace, String service) throws InterruptedException {
        return new Service(namespace.cache("/services/" + service, Value::text));
    }

    public List<String> addresses() {
        return List.copyOf(instances.contents().values().values());
    }
}
