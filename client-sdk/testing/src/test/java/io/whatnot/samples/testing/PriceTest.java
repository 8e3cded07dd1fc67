package io.whatnot.samples.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Value;
import io.whatnot.testing.LocalCluster;
import io.whatnot.testing.LocalClusterExtension;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A process that slept too long can't overwrite what another has written since. */
@ExtendWith(LocalClusterExtension.class)
public final class PriceTest {
    @Test
    void aSleeperDoesNoHarm(LocalCluster cluster) throws Exception {
        NamespaceManager sleeper = cluster.client("sleeper");
        Namespace a = sleeper.namespace("shop");
        Namespace b = cluster.client("other").namespace("shop");
        LeaseContext old = a.lease("/price").acquire();

        cluster.pause(sleeper);
        cluster.pass(Duration.ofSeconds(15)); // takes some milliseconds
        b.lease("/price")
                .call(lease -> b.put("/price", Value.of("20"), Put.with().lease(lease)));
        cluster.resume(sleeper);

        assertThrows(
                WhatnotException.class,
                () -> a.put("/price", Value.of("10"), Put.with().lease(old)));
        assertEquals("20", b.get("/price").orElseThrow().value().text());
    }
}
