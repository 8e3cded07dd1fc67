package io.whatnot.compare.distance;

import io.whatnot.compare.clients.Clients;
import io.whatnot.compare.clients.Mutex;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** The operations that one process offers. Each leaves stamps: times of the monotonic clock, which all processes of a machine share. */
final class Calls {
    @FunctionalInterface
    interface Call {
        void run() throws Exception;
    }

    final BlockingQueue<Long> stamps = new LinkedBlockingQueue<>();
    private final Map<Operation, Call> asCaller = new EnumMap<>(Operation.class);
    private final Map<Operation, Call> asOther = new EnumMap<>(Operation.class);
    private final boolean isCaller;

    Calls(boolean isCaller) {
        this.isCaller = isCaller;
    }

    boolean isCaller() {
        return isCaller;
    }

    Set<Operation> offered() {
        return asCaller.keySet();
    }

    void run(Operation operation) throws Exception {
        Objects.requireNonNull((isCaller ? asCaller : asOther).getOrDefault(operation, () -> {}))
                .run();
    }

    void stamp() {
        stamps.add(System.nanoTime());
    }

    void add(Call call, Operation... operations) {
        add(() -> {}, call, operations);
    }

    /** The time begins after the call {@code before}. The other process stamps its end, if the operation ends there. */
    void add(Call before, Call call, Operation... operations) {
        for (Operation operation : operations) {
            asCaller.put(operation, () -> {
                before.run();
                stamp();
                call.run();
                if (!operation.endsElsewhere()) {
                    stamp();
                }
            });
        }
    }

    /** The number names an owner that no other process has. */
    void addLocks(Clients clients, int number) throws Exception {
        if (isCaller) {
            clients.createFolder("/locks");
            Mutex free = clients.mutex(0, "/locks/free");
            add(() -> free.withLock(number, () -> {}).get(), Operation.LOCK, Operation.FIRST_LOCK);
        }
        Mutex contended = clients.contendedMutex(0, "/locks/contended");
        asOther.put(
                Operation.HAND_OVER,
                () -> contended.withLock(number, this::stamp).get());
        asCaller.put(Operation.HAND_OVER, () -> {
            CountDownLatch held = new CountDownLatch(1);
            Runnable untilTheOtherWaits = () -> {
                held.countDown();
                long end = System.nanoTime() + Network.ROUND_TRIP.toNanos() * 10;
                while (end - System.nanoTime() > 0) {
                    LockSupport.parkNanos(end - System.nanoTime());
                }
                stamp();
            };
            new Thread(new FutureTask<>(
                            () -> contended.withLock(number, untilTheOtherWaits).get()))
                    .start();
            held.await();
        });
    }

    void addElements(Clients clients) throws Exception {
        if (isCaller) {
            clients.create(0, "/element").get();
            add(() -> clients.overwrite(0, "/element").get(), Operation.PUT);
            add(() -> clients.read(0, "/element").get(), Operation.GET);
        }
    }

    void addEvents(Clients clients) throws Exception {
        if (isCaller) {
            clients.createFolder("/events");
            AtomicInteger events = new AtomicInteger();
            add(() -> clients.create(0, "/events/" + events.incrementAndGet()).get(), Operation.EVENT);
        } else {
            clients.watch(0, "/events", path -> {
                if (path.startsWith("/events/")) { // Whatnot also reports the new folder
                    stamp();
                }
            });
        }
    }
}
