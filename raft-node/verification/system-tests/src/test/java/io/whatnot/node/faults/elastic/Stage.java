package io.whatnot.node.faults.elastic;

import io.whatnot.client.NamespaceManager;
import io.whatnot.node.faults.clients.Client;
import io.whatnot.node.faults.clients.FaultyClients;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * What the faults of a run act on.
 *
 * @param clientAddresses where the connections of each client come from
 * @param violated is told the guarantee that is broken, and how
 */
public record Stage(
        ElasticPlan plan,
        ElasticNetwork network,
        PlayedPlatform platform,
        Fleet fleet,
        FaultyClients clients,
        List<String> clientAddresses,
        BiConsumer<String, String> violated) {

    /** A client of the service, on whose way there are no faults. */
    NamespaceManager connect(String name) {
        return builder(name).connect(network.service());
    }

    /** Such a client that stays with one instance. */
    NamespaceManager connect(String name, FaultyInstance instance) {
        return builder(name).followLeader(false).connect(network.clientListener(instance.address()));
    }

    private static NamespaceManager.Builder builder(String name) {
        return NamespaceManager.builder().name(name).cluster(Client.CLUSTER).requestTimeout(Duration.ofSeconds(20));
    }

    /** Returns whether the condition came true in that time. */
    public static boolean await(Duration atMost, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + atMost.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(200);
        }
        return true;
    }
}
