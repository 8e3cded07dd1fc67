package io.whatnot.node.faults.clients;

import io.whatnot.client.Consistency;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;

/**
 * W15: uses of cached leases and locks, and changes under them. A client keeps to the targets of its home, so most uses are
 * hits. Now and then it disturbs any home with a use, an ordinary lease, a try or a change.
 */
public final class UseLoad implements Load {
    /** What stands for the token of a {@code Lock}, which does not tell it. */
    public static final long NO_TOKEN = 0;

    private static final String ROOT = "/w15/";
    private static final Duration WAIT = Duration.ofSeconds(4);

    private final Client client;
    private final History history;
    private final Namespace namespace;
    private final String owner;
    private long requests;

    UseLoad(Client client, Namespace namespace, String owner) {
        this.client = client;
        this.history = client.history();
        this.namespace = namespace;
        this.owner = owner;
    }

    @Override
    public void step(Random random) throws InterruptedException {
        if (random.nextInt(30) == 0) {
            disturb(ROOT + random.nextInt(Client.HOMES), random);
            return;
        }
        Target target = usual(ROOT + client.home(), random);
        int choice = random.nextInt(100);
        if (choice < 25 && target.scope() == Scope.ELEMENT) {
            lock(target, random);
        } else if (choice < 98 || target.mode() == Mode.SHARED) {
            use(request(target).cached().waitTimeout(choice % 10 == 0 ? Duration.ZERO : WAIT), target, random);
        } else {
            leaveAChangeBehind(target);
        }
    }

    /** None of these conflicts with another. */
    private static Target usual(String home, Random random) {
        return switch (random.nextInt(5)) {
            case 0 -> target(home + "/a", Scope.PREFIX, Mode.EXCLUSIVE);
            case 1 -> target(home + "/b", Scope.PREFIX, Mode.SHARED);
            case 2 -> target(ROOT + "all", Scope.ELEMENT, Mode.SHARED);
            default -> target(home + "/c", Scope.ELEMENT, Mode.EXCLUSIVE);
        };
    }

    private static Target target(String path, Scope scope, Mode mode) {
        return new Target(AbsolutePath.parse(path), scope, mode);
    }

    private void disturb(String home, Random random) throws InterruptedException {
        List<String> paths = List.of(home, home + "/a/x", home + "/b/x", home + "/c", home + "/c", ROOT + "all");
        String path = paths.get(random.nextInt(paths.size()));
        Mode mode = random.nextInt(4) == 0 ? Mode.SHARED : Mode.EXCLUSIVE;
        Target target = target(path, path.equals(home) ? Scope.PREFIX : Scope.ELEMENT, mode);
        int choice = random.nextInt(10);
        if (choice < 2) {
            change("beside " + path, path, Put.with().owner(newOwner()));
        } else if (choice < 4 && target.scope() == Scope.ELEMENT) {
            lock(target, random);
        } else {
            LeaseRequest request = request(target).waitTimeout(random.nextInt(3) == 0 ? Duration.ZERO : WAIT);
            use(choice < 7 ? request.cached() : request, target, random);
        }
    }

    private LeaseRequest request(Target target) {
        return namespace.leaseAll(target).waitTimeout(WAIT);
    }

    private String newOwner() {
        return owner + "." + ++requests;
    }

    private long begin(Target target) {
        return history.begin("use " + LeaseLoad.words(List.of(target)));
    }

    private void granted(long id, LeaseContext lease) {
        history.note('g', id, lease.token() + " " + lease.id());
        Proof.note(history, lease, id);
    }

    private void use(LeaseRequest request, Target target, Random random) throws InterruptedException {
        String user = newOwner();
        String path = pathUnder(target);
        long id = begin(target);
        LeaseContext closed;
        try (LeaseContext lease = request.owner(user).acquire()) {
            granted(id, lease);
            int choice = random.nextInt(100);
            if (choice < 2) {
                change("fenced " + path + " " + id, path, Put.with().lease(lease.id()));
            } else if (choice < 4) {
                change("owned " + path + " " + id, path, Put.with().owner(user));
            }
            hold(random);
            Proof.note(history, lease, id);
            closed = lease;
        } catch (WhatnotException e) {
            client.failed(id, e);
            return;
        }
        history.answer(id, "released");
        if (random.nextInt(100) == 0) {
            change("fenced " + path + " " + id, path, Put.with().lease(closed.id()));
        }
    }

    /** A lock tells only at its end that it was held, by an unlock that does not throw. */
    private void lock(Target target, Random random) throws InterruptedException {
        String path = target.path().toString();
        ReadWriteLock both = namespace.cachedReadWriteLock(path);
        Lock lock = target.mode() == Mode.SHARED
                ? both.readLock()
                : random.nextBoolean() ? both.writeLock() : namespace.cachedLock(path);
        long id = begin(target);
        try {
            if (!lock.tryLock(WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                history.answer(id, "not LOCK_TIMEOUT");
                return;
            }
            long first = System.nanoTime();
            long last;
            try {
                history.note('g', id, NO_TOKEN + " unknown");
                if (random.nextInt(50) == 0) {
                    change("owned " + path + " " + id, path, Put.with());
                }
                hold(random);
                last = System.nanoTime();
            } finally {
                lock.unlock();
            }
            history.note(first, 'k', id, "");
            history.note(last, 'k', id, "");
            history.answer(id, "released");
        } catch (WhatnotException e) {
            client.failed(id, e);
        }
    }

    private static void hold(Random random) {
        int millisMax = random.nextInt(200) == 0 ? 1_000 : 10;
        LockSupport.parkNanos(random.nextLong(TimeUnit.MILLISECONDS.toNanos(millisMax)));
    }

    private static String pathUnder(Target target) {
        return target.path() + (target.scope() == Scope.PREFIX ? "/x" : "");
    }

    /** Ends a use while its change is on the way. The next use reads the element, and must not miss the change. */
    private void leaveAChangeBehind(Target target) throws InterruptedException {
        String path = pathUnder(target);
        LeaseRequest request = request(target).cached();
        long id = begin(target);
        LeaseContext first;
        try {
            first = request.owner(newOwner()).acquire();
        } catch (WhatnotException e) {
            client.failed(id, e);
            return;
        }
        granted(id, first);
        long change = history.begin("fenced " + path + " " + id);
        CompletableFuture<Result.Written> written =
                namespace.putAsync(path, Value.of(owner), Put.with().lease(first.id()));
        first.releaseAsync();
        history.answer(id, "released");

        long next = begin(target);
        try (LeaseContext second = request.owner(newOwner()).acquire()) {
            granted(next, second);
            long seen = namespace
                    .get(path, Consistency.LINEARIZABLE)
                    .map(element -> element.modRevision().value())
                    .orElse(0L);
            history.note('c', change, "seen " + seen);
            history.answer(next, "released");
        } catch (WhatnotException e) {
            client.failed(next, e);
        }
        await(change, written);
    }

    private void change(String words, String path, Put options) throws InterruptedException {
        long id = history.begin(words);
        try {
            answer(id, namespace.put(path, Value.of(owner), options));
        } catch (WhatnotException e) {
            client.failed(id, e);
        }
    }

    private void await(long change, CompletableFuture<Result.Written> written) throws InterruptedException {
        try {
            answer(change, written.get());
        } catch (ExecutionException e) {
            client.failed(change, e);
        }
    }

    private void answer(long change, Result.Written written) {
        history.answer(change, "ok " + written.revision() + " " + written.version());
    }
}
