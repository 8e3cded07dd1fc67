package io.whatnot.samples.demo;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Raft;
import java.nio.file.Path;

/** An application that holds one lock and does nothing else. {@code scripts/footprint} measures its process. */
final class IdleInstance {
    private IdleInstance() {}

    /** Arguments: client or raft, the endpoints of the cluster, its own endpoint, and a folder of its own. */
    public static void main(String[] arguments) throws InterruptedException {
        try (NamespaceManager whatnot = manager(arguments[0], arguments[1], arguments[2], Path.of(arguments[3]));
                LeaseContext lease = whatnot.namespace("idle")
                        .lease("/" + ProcessHandle.current().pid())
                        .acquire()) {
            System.out.println("holds its lock, with the token " + lease.token());
            Thread.currentThread().join();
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
            default -> throw new IllegalArgumentException("the kind is client or raft, not " + kind);
        };
    }
}
