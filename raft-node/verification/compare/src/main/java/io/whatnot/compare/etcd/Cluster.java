package io.whatnot.compare.etcd;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.netty.channel.EventLoop;
import io.whatnot.node.port.etcd.v3.CompactionRequest;
import io.whatnot.node.port.etcd.v3.DeleteRangeRequest;
import io.whatnot.node.port.etcd.v3.DeleteRangeResponse;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** The members of etcd or of Whatnot, and a client that sends its calls to each in turn, as etcd's own client does. */
final class Cluster {
    /** Only ends a run that hangs. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final EventLoop loop;
    private final List<URI> urls;
    private final List<ProcessHandle> processes;
    private final CompletableFuture<Void> failed = new CompletableFuture<>();
    private final List<Connection> connections;
    private int next;

    /** Both lists are separated by commas. */
    Cluster(EventLoop loop, String urls, String pids) throws InterruptedException {
        this.loop = loop;
        this.urls = Splitter.on(',').splitToStream(urls).map(URI::create).toList();
        processes = Splitter.on(',')
                .splitToStream(pids)
                .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
                .toList();
        connections = connect();
    }

    /** A new connection to each member. */
    List<Connection> connect() throws InterruptedException {
        List<Connection> opened = new ArrayList<>();
        for (URI url : urls) {
            opened.add(new Connection(loop, url, reason -> failed.completeExceptionally(new IOException(reason))));
        }
        return opened;
    }

    /** Only for the event loop. */
    void call(String method, Message request, Connection.Replies reply) {
        next = (next + 1) % connections.size();
        connections.get(next).call(method, request, true, reply);
    }

    /** Starts work on the event loop, and waits until it runs the given action. Throws if any call has failed. */
    void await(Consumer<Runnable> work) throws InterruptedException {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.execute(() -> work.accept(() -> done.complete(null)));
        try {
            CompletableFuture.anyOf(failed, done).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("the members at " + urls + " have failed or don't answer", e);
        }
    }

    /** Deletes all keys, and their history. */
    void clear() throws InterruptedException {
        ByteString zero = ByteString.copyFrom(new byte[1]);
        await(done -> call(
                "KV/DeleteRange",
                DeleteRangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).build(),
                deleted -> {
                    long revision = DeleteRangeResponse.parseFrom(deleted.nioBuffer())
                            .getHeader()
                            .getRevision();
                    call(
                            "KV/Compact",
                            CompactionRequest.newBuilder()
                                    .setRevision(revision)
                                    .setPhysical(true)
                                    .build(),
                            compacted -> done.run());
                }));
    }

    /** Of all members together. */
    long processorNanos() {
        return processes.stream()
                .mapToLong(process ->
                        process.info().totalCpuDuration().orElseThrow().toNanos())
                .sum();
    }

    /** The mean resident memory of a member, in MiB. */
    double residentMebibytes() throws IOException {
        double kibibytes = 0;
        for (ProcessHandle process : processes) {
            for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
                kibibytes += line.startsWith("VmRSS:") ? Long.parseLong(line.replaceAll("[^0-9]", "")) : 0;
            }
        }
        return kibibytes / 1024 / processes.size();
    }
}
