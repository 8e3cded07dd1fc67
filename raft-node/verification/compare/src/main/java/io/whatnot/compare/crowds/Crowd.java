package io.whatnot.compare.crowds;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The process with the clients of one pattern. It prints a line when the queues are full, and sets them off when it has read
 * one. It ends, without closing its sessions, when its input does.
 */
public final class Crowd {
    private static final int OWNERS_OF_A_CLIENT = 4_000;
    private static final int UNANSWERED_MAX = 1_000;

    /** A pattern, with what the table says of it. */
    enum Pattern {
        WORKERS(
                "%,d jobs release below a waiting prefix, with as many workers behind it that hold other locks",
                10_000),
        READERS("%,d readers that hold other locks time out between two writers", 8_000),
        GRANTS("one release grants %,d requests", 100_000),
        UPGRADES("%,d readers all ask to write, so all but one are deadlocks", 100_000),
        STORM("2,000 sessions expire with %,d waiting requests, one in 50 for their prefix", 1_000_000);

        final String text;
        final int size;

        Pattern(String text, int size) {
            this.text = text;
            this.size = size;
        }
    }

    private final String endpoints;
    private final String namespace;
    private final int size;
    private final Semaphore room = new Semaphore(UNANSWERED_MAX);
    private final Map<String, Namespace> clients = new HashMap<>();

    private Crowd(String endpoints, String namespace, int size) {
        this.endpoints = endpoints;
        this.namespace = namespace;
        this.size = size;
    }

    /** The arguments are the endpoints, the pattern and its size. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Pattern pattern = Pattern.valueOf(args[1]);
        Runnable setOff =
                new Crowd(args[0], pattern.name().toLowerCase(Locale.ROOT), Integer.parseInt(args[2])).fill(pattern);
        System.out.println("full");
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        if (in.readLine() != null) {
            setOff.run();
            System.out.println("set off");
            in.readLine();
        }
        Runtime.getRuntime().halt(0);
    }

    private Runnable fill(Pattern pattern) throws InterruptedException {
        return switch (pattern) {
            case WORKERS -> {
                List<CompletableFuture<LeaseContext>> jobs = ask(size, i -> lease("job", i, "/data/job" + i));
                ask(1, i -> lease("backup", i, "/data").prefix()).get(0).thenAccept(LeaseContext::releaseAsync);
                ask(size, i -> lease("worker", i, "/tasks/" + i));
                ask(size, i -> lease("worker", i, "/data/out" + i));
                yield () -> jobs.forEach(job -> job.join().releaseAsync());
            }
            case READERS -> {
                ask(size, i -> lease("holder", i, "/a").shared());
                ask(size, i -> lease("reader", i, "/tasks/" + i));
                yield () -> { // their time runs from here
                    ask(1, i -> lease("first", i, "/a").waitTimeout(Duration.ofSeconds(7)));
                    long end = System.nanoTime() + Duration.ofSeconds(5).toNanos();
                    ask(
                            size,
                            i -> lease("reader", i, "/a")
                                    .shared()
                                    .waitTimeout(Duration.ofNanos(Math.max(1_000_000, end - System.nanoTime()))));
                    ask(1, i -> lease("second", i, "/a").waitTimeout(Duration.ofSeconds(5)));
                };
            }
            case GRANTS -> {
                LeaseContext all = lease("all", 0, "/a").prefix().acquire();
                ask(size, i -> lease("each", i, "/a/" + i));
                yield all::releaseAsync;
            }
            case UPGRADES -> {
                List<CompletableFuture<LeaseContext>> read =
                        ask(size, i -> lease("reader", i, "/a").shared());
                yield () -> IntStream.range(0, size)
                        .forEach(i -> ask(lease("reader", i, "/a"))
                                .whenComplete((granted, deadlock) ->
                                        read.get(i).join().releaseAsync()));
            }
            case STORM -> {
                ask(1, i -> lease("all", i, "/p").prefix());
                int each = Math.max(50, size / 2_000);
                ask(size, i -> {
                    Namespace own = client("session" + i / each);
                    return (i % 50 == 49 ? own.lease("/p").prefix() : own.lease("/p/" + i % each)).owner("o" + i);
                });
                yield () -> Runtime.getRuntime().halt(0);
            }
        };
    }

    private Namespace client(String name) {
        // The holder of the storm outlasts the others. A long ttl also saves heartbeats while the queues fill.
        Duration ttl = Duration.ofSeconds(name.startsWith("all") ? 90 : 30);
        return clients.computeIfAbsent(
                name,
                unknown -> NamespaceManager.builder()
                        .sessionTtl(ttl)
                        .connect(endpoints)
                        .namespace(namespace));
    }

    private LeaseRequest lease(String role, int number, String path) {
        return client(role + number / OWNERS_OF_A_CLIENT).lease(path).owner(role + number);
    }

    /** Returns when each request is granted, queued or refused. */
    private List<CompletableFuture<LeaseContext>> ask(int count, IntFunction<LeaseRequest> requests) {
        List<CompletableFuture<LeaseContext>> leases =
                IntStream.range(0, count).mapToObj(i -> ask(requests.apply(i))).toList();
        room.acquireUninterruptibly(UNANSWERED_MAX);
        room.release(UNANSWERED_MAX);
        return leases;
    }

    private CompletableFuture<LeaseContext> ask(LeaseRequest request) {
        room.acquireUninterruptibly();
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        answered.thenRun(room::release);
        CompletableFuture<LeaseContext> lease =
                request.onQueued(place -> answered.complete(true)).acquireAsync();
        lease.whenComplete((granted, failure) -> answered.complete(true));
        return lease;
    }
}
