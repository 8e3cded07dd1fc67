package io.whatnot.client.internal.peers;

import io.whatnot.client.Peers;
import io.whatnot.core.embedded.FenceTime;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The options of {@code Peers.directory}. */
public final class DirectoryPeers implements Peers.Directory, SelfListedPeers {
    /** Shorter than elsewhere: a disk has no failovers to outlast, and a first start in containers waits for it. */
    private static final Duration FENCE = Duration.ofSeconds(10);

    private final Path path;
    private final @Nullable String host;
    private final Duration fence;

    private DirectoryPeers(Path path, @Nullable String host, Duration fence) {
        this.path = path;
        this.host = host;
        this.fence = fence;
    }

    /** See {@link Peers#directory}. */
    public static Peers.Directory of(Path path) {
        if (Objects.requireNonNull(path, "path must not be null").toString().isBlank()) {
            throw new IllegalArgumentException("the path of the peers' directory is empty. Name one, such as .whatnot");
        }
        return new DirectoryPeers(path.toAbsolutePath(), null, FENCE);
    }

    @Override
    public Peers.Directory host(String name) {
        return new DirectoryPeers(path, OwnAddress.checkedHost(name), fence);
    }

    @Override
    public Peers.Directory fenceAfter(Duration time) {
        return new DirectoryPeers(path, host, FenceTime.checked(time));
    }

    @Override
    public Optional<Duration> fencedAfter() {
        return Optional.of(fence);
    }

    /** Does not name the path, which may differ between containers. */
    @Override
    public String service() {
        return "the instances in its directory";
    }

    @Override
    public String ownEndpoint() throws IOException {
        return OwnAddress.withFreePorts(
                host != null ? host : isInVolume() ? OwnAddress.host(new SystemNetwork()) : "127.0.0.1");
    }

    /** Whether this process is in a container, and other containers may have mounted the directory too. */
    private boolean isInVolume() throws IOException {
        Path mounts = Path.of("/proc/self/mountinfo");
        if (!Files.isReadable(mounts)) {
            return false;
        }
        boolean isContainer = Files.exists(Path.of("/.dockerenv"))
                || Files.exists(Path.of("/run/.containerenv"))
                || Files.getFileStore(Path.of("/")).type().equals("overlay");
        String real = prepared() + "/";
        return isContainer
                && new String(Files.readAllBytes(mounts), StandardCharsets.UTF_8)
                        .lines()
                        .map(line -> line.split(" ", -1)[4].replace("\\040", " "))
                        .anyMatch(point -> real.startsWith(point + "/"));
    }

    /** Creates the directory if it is missing, and returns its real path. */
    private Path prepared() throws IOException {
        try {
            Path real = Files.createDirectories(path).toRealPath();
            real.getFileSystem().provider().checkAccess(real, AccessMode.READ, AccessMode.WRITE);
            return real;
        } catch (IOException e) {
            throw new UnknownAddressException(ClusterFolder.explain(path, e), e);
        }
    }

    @Override
    public FileDirectory open(
            String cluster, String endpoint, int peerPort, @Nullable ClusterSecret own, PeersContext context)
            throws IOException {
        Path real = prepared();
        return open(
                new ClusterFolder(real.resolve(cluster)),
                Files.getFileStore(real).type(),
                endpoint,
                peerPort,
                own,
                context);
    }

    /** @param fileSystem the type of the folder's file system */
    FileDirectory open(
            ClusterFolder folder,
            String fileSystem,
            String endpoint,
            int peerPort,
            @Nullable ClusterSecret own,
            PeersContext context)
            throws IOException {
        ProcessLock lock = ProcessLock.inSharedFolder(folder.path(), fileSystem);
        return new FileDirectory(this, folder, lock, endpoint, peerPort, own, context);
    }

    @Override
    public String toString() {
        return "the instances in the directory " + path;
    }
}
