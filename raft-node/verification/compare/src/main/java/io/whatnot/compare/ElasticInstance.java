package io.whatnot.compare;

import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** An instance of an elastic cluster that does nothing else. The third instance is the JVM with the workers. */
public final class ElasticInstance {
    private ElasticInstance() {}

    /** The arguments are a file to create when it has the data, the folder that lists the instances, and its endpoint. */
    public static void main(String[] args) throws IOException, InterruptedException {
        NamespaceManager _ = join(args[1], args[2], 1);
        Files.createFile(Path.of(args[0]));
        Thread.currentThread().join();
    }

    /** Returns when this instance is ready, and the cluster has at least so many copies of its data. */
    public static NamespaceManager join(String folder, String endpoint, int copies) throws IOException {
        NamespaceManager instance = NamespaceManager.elastic("compare", new FolderPeers(Path.of(folder), endpoint));
        await("the elastic cluster")
                .atMost(Duration.ofSeconds(100))
                .until(() -> instance.readiness().isReady() && instance.copies().orElse(0) >= copies);
        return instance;
    }
}
