package io.whatnot.all.host;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Raft;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;

/** The instances of a fixed list exclude each other. */
public final class FixedApplication {
    private FixedApplication() {}

    public static void main(String[] endpoints) throws Exception {
        try (NamespaceManager first = start(endpoints[0], endpoints);
                NamespaceManager second = start(endpoints[1], endpoints);
                var _ = first.namespace("shop").lease("/job").acquire()) {
            IO.println(
                    "the second gets " + second.namespace("shop").lease("/job").tryAcquire());
        }
    }

    private static NamespaceManager start(String self, String[] all) throws IOException {
        return NamespaceManager.builder()
                .withRaft(Raft.node(self, all).data(Files.createTempDirectory("votes")))
                .requestTimeout(Duration.ofMinutes(2))
                .build();
    }
}
