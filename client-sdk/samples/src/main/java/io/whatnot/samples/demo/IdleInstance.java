package io.whatnot.samples.demo;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.client.Raft;
import io.whatnot.client.WhatnotException;
import java.nio.file.Path;
import java.time.Duration;

/** An application that holds one lock and does nothing else. {@code scripts/footprint} measures its process. */
final class IdleInstance {
    private IdleInstance() {}

    /** Arguments: client, raft or elastic; the endpoints of the cluster, or their name in DNS; its own endpoint; and a folder of its own. */
    public static void main(String[] arguments) throws InterruptedException {
        try (NamespaceManager whatnot = manager(arguments[0], arguments[1], arguments[2], Path.of(arguments[3]));
                LeaseContext lease = lock(whatnot)) {
            System.out.println("holds its lock, with the token " + lease.token());
            Thread.currentThread().join();
        }
    }

    private static LeaseContext lock(NamespaceManager whatnot) throws InterruptedException {
        while (true) {
            try {
                return whatnot.namespace("idle")
                        .lease("/" + ProcessHandle.current().pid())
                        .acquire();
            } catch (WhatnotException e) { // the cluster may still be starting
                System.out.println("tries again: " + e.getMessage());
                Thread.sleep(1_000);
            }
        }
    }

    private static NamespaceManager manager(String kind, String endpoints, String self, Path folder) {
        return switch (kind) {
            case "client" -> NamespaceManager.connect(endpoints);
            case "raft" ->
                NamespaceManager.builder()
                        .cluster("idle")
                        .withRaft(Raft.node(self, endpoints.split(",", -1)).data(folder))
                        .build();
            case "elastic" ->
                NamespaceManager.builder()
                        .cluster("idle")
                        .withPeers(Peers.dns(endpoints).trustAfter(Duration.ofSeconds(30)))
                        .withAddress(self)
                        .build();
            default -> throw new IllegalArgumentException("the kind is client, raft or elastic, not " + kind);
        };
    }
}
