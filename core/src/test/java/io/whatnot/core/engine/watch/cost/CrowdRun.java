package io.whatnot.core.engine.watch.cost;

import com.sun.management.ThreadMXBean;
import io.whatnot.core.engine.ScriptedLog;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.engine.read.CatchUp;
import io.whatnot.core.engine.watch.Histories;
import io.whatnot.core.engine.watch.WatchHub;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementCommand.Condition;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.cost.StepCount;
import io.whatnot.core.wire.UnreadBytes;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs a crowd of one size against a hub, beside a bystander, and counts the hub's steps and memory. */
final class CrowdRun {
    static final HeapBudget HEAP = new HeapBudget(128 << 20);

    /** So small that the histories evict. */
    static final Histories.Bounds HISTORY = new Histories.Bounds(100_000, 2 << 20, 2 << 20);

    /** The hub gets a turn after so many bytes of events. */
    private static final int BURST_BYTES = 900_000;

    private static final long STEPS_MAX = 2_000_000_000L;
    private static final int LARGE_VALUES_FROM = 10_000;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final Crowd crowd;
    private final int size;
    private final int elements;
    private final NamespaceStateMachine machine = new NamespaceStateMachine();
    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final CatchUp catchUp = new CatchUp(machine, new ScriptedLog(), scheduler, Runnable::run);
    private final WatchHub hub;
    private final List<Watcher> watchers = new ArrayList<>();
    private final Watcher bystander;
    private final long session;
    private long sequence;
    private long burstBytes;
    private long taskCount;

    /** When the bystander's oldest undelivered event was applied, in {@link #steps}; -1 if there is none. */
    private long beatSteps = -1;

    private long beats;

    long steps;
    long longestTask;
    long longestWait;

    /** The most bytes that one task has allocated, and that the hub has kept between two. */
    long mostAllocated;

    long mostRetained;

    /** The events and watches that the hub was given. */
    private long inputs;

    CrowdRun(Crowd crowd, int size) {
        this.crowd = crowd;
        this.size = size;
        this.elements = crowd.valueBytes() >= LARGE_VALUES_FROM ? size / 16 : size;
        this.hub = new WatchHub(
                "test",
                () -> 1,
                machine,
                HISTORY,
                HEAP,
                catchUp,
                new AccessGate(),
                new Counters(),
                scheduler,
                new UnreadBytes(HEAP.unreadBytes()),
                tasks::add);
        this.session = open(1);
        catchUp.done();
        this.bystander = new Watcher(hub, true, Long.MAX_VALUE);
    }

    /** The work that any node would have. */
    long items() {
        return inputs + watchers.stream().mapToLong(watcher -> watcher.items).sum();
    }

    /** Returns what has gone wrong apart from the costs, or null. */
    @Nullable
    String run() {
        apply(session, new AdminCommand.ChangeSettings(List.of(new AdminCommand.Setting("namespacesMax", 10_000))));
        bystander.start(1, watching(bystanderNamespace(), "/beat"));
        settle();
        for (int i = 0; i < elements; i++) {
            put(i, "/shop/items/" + i);
        }
        settle();
        startCrowd();
        beat();
        settle();
        write();
        beat();
        settle();
        if (bystander.ended > 0 || bystander.isCutOff || bystander.events != beats) {
            return "the bystander has " + bystander.events + " of " + beats + " events";
        }
        return watchers.stream().anyMatch(watcher -> watcher.isReading() && watcher.isCutOff)
                ? "a client that reads is cut off"
                : null;
    }

    // ---- the crowd

    private void startCrowd() {
        int connections = switch (crowd.connections()) {
            case ONE -> 1;
            case TEN -> 10;
            case MANY -> size / 8;
        };
        for (int i = 0; i < connections; i++) {
            boolean reads = crowd.readers() != Crowd.Readers.STALLED || i % 2 == 1;
            watchers.add(
                    new Watcher(hub, reads, crowd.readers() == Crowd.Readers.LITTLE_CREDIT ? 4_000 : Long.MAX_VALUE));
        }
        // Each initial state of a folder is as large as the crowd.
        boolean isHeavy = crowd.start() == Crowd.Start.WITH_STATE && crowd.paths() != Crowd.Paths.OWN;
        int watches = crowd.paths() == Crowd.Paths.NONE ? 0 : isHeavy ? size / 8 : size;
        for (int i = 0; i < watches; i++) {
            watchers.get(i % connections).start(i, watch(i));
        }
        inputs += watches + connections;
    }

    private V1.StartWatch.Builder watch(int number) {
        String own = "/shop/items/" + number;
        V1.StartWatch.Builder watch = watching(
                namespace(number),
                switch (crowd.paths()) {
                    case NONE, FOLDER -> "/shop/items";
                    case OWN -> own;
                    case MIXED -> List.of("/shop", "/shop/items", own).get(number % 3);
                });
        switch (crowd.filters()) {
            case NONE -> {}
            case PREVIOUS_VALUES -> watch.setPreviousValue(true);
            case VARIED -> {
                watch.setPreviousValue(number % 2 == 0);
                IntStream.rangeClosed(1, 8)
                        .filter(change -> (number >> change & 1) == 0)
                        .forEach(watch::addChangesValue);
            }
            case UNMET -> watch.addChanges(V1.Change.CHANGE_CLAIMED);
        }
        return switch (crowd.start()) {
            case NOW -> watch;
            case WITH_STATE -> watch.setInitialState(true);
            case IN_THE_PAST -> watch.setAfter(machine.state().revision() - number % elements);
        };
    }

    private static V1.StartWatch.Builder watching(String namespace, String path) {
        return V1.StartWatch.newBuilder().setNamespace(namespace).setPath(path).setRecursive(true);
    }

    private String namespace(int number) {
        return "n" + (crowd.hasManyNamespaces() ? number % elements : 0);
    }

    /** In a namespace whose history the crowd overruns, a gap would be right. */
    private String bystanderNamespace() {
        return crowd.isBystanderNear() && crowd.valueBytes() == 1 ? namespace(0) : "other";
    }

    // ---- writes

    private void write() {
        switch (crowd.writes()) {
            case ONE_ELEMENT -> IntStream.range(0, elements).forEach(i -> put(i, "/shop/items/0"));
            case ALL_ELEMENTS -> IntStream.range(0, elements).forEach(i -> put(i, "/shop/items/" + i));
            case ONE_LARGE_DELETE ->
                apply(
                        session,
                        new ElementCommand.Delete(namespace(0), AbsolutePath.parse("/shop"), true, Condition.NONE, 0));
            case PREFIX_LOCKS_ABOVE -> {
                for (int i = 0; i < size / 2; i++) {
                    apply(session, new LeaseCommand.Release(lockAbove(session, i)));
                }
            }
            case ONE_LARGE_UNLOCK -> {
                long holder = open(2);
                IntStream.range(0, size / 2).forEach(_ -> lockAbove(holder, 0));
                apply(holder, new SessionCommand.Close());
            }
        }
    }

    private long lockAbove(long by, int number) {
        apply(
                by,
                new LeaseCommand.Acquire(
                        namespace(number), List.of(Target.prefix("/shop").shared()), 0, 0, ""));
        return sequence;
    }

    private void put(int number, String path) {
        apply(session, putting(namespace(number), path, crowd.valueBytes()));
    }

    private static Command putting(String namespace, String path, int bytes) {
        return new ElementCommand.Put(
                namespace, AbsolutePath.parse(path), Value.of("x".repeat(bytes)), 0, false, Condition.NONE, 0);
    }

    private void beat() {
        beatSteps = beatSteps < 0 ? steps : beatSteps;
        beats++;
        apply(session, putting(bystanderNamespace(), "/beat", 1));
    }

    private long open(long secret) {
        SessionCommand.Open open = new SessionCommand.Open(new Secret(secret, 2), 3_600_000, "writer");
        return ((Result.Opened) apply(new Request(0, 0, 0, List.of(), "", open))).session();
    }

    private void apply(long by, Command command) {
        sequence++;
        apply(new Request(by, sequence, sequence, List.of(), "main", command));
    }

    private Result apply(Request request) {
        Applied applied = machine.apply(new Entry(1 + sequence, List.of(request)));
        if (applied.results().getFirst() instanceof Result.Refused refused) {
            throw new IllegalStateException(request + ": " + refused);
        }
        inputs += 1 + applied.events().size();
        count(() -> hub.applied(applied));
        catchUp.applied(machine.state());
        for (WatchEvent event : applied.events()) {
            burstBytes += 520 + bytes(event.value()) + bytes(event.previous());
        }
        if (burstBytes > BURST_BYTES && !isBeat(request)) {
            burstBytes = 0;
            beat();
            while (bystander.events < beats && bystander.ended == 0 && runTask()) {
                // the writer goes on as soon as the bystander has its event
            }
        }
        return applied.results().getFirst();
    }

    private static boolean isBeat(Request request) {
        return request.command() instanceof ElementCommand.Put put && put.path().depth() == 1;
    }

    private static long bytes(@Nullable Value value) {
        return value == null ? 0 : value.size();
    }

    // ---- the hub's thread

    /** Runs until nothing has happened for a while, and stalled clients have been noticed. */
    private void settle() {
        for (long idleMillis = 1; idleMillis < 10_000; idleMillis *= 2) {
            boolean hasRead = false;
            do {
                while (runTask()) {
                    // clients read only when the hub waits for them
                }
            } while (readAll() && (hasRead = true));
            idleMillis = hasRead ? 2 : idleMillis;
            scheduler.pass(idleMillis);
        }
        burstBytes = 0;
    }

    private boolean readAll() {
        boolean[] hasRead = {false};
        for (Watcher watcher : watchers) {
            count(() -> hasRead[0] |= watcher.read());
        }
        return bystander.read() || hasRead[0];
    }

    private boolean runTask() {
        Runnable task = tasks.poll();
        if (task != null) {
            count(task);
            if (Long.bitCount(++taskCount) <= 1 || (tasks.isEmpty() && taskCount % 64 == 0)) {
                mostRetained = Math.max(mostRetained, Retained.bytes(hub, CrowdRun::isNotOfTheHub));
            }
        }
        return task != null;
    }

    private static boolean isNotOfTheHub(Object object) {
        return object instanceof Watcher
                || object instanceof VirtualScheduler
                || object instanceof CatchUp
                || object instanceof CrowdRun
                || (object.getClass().getName().startsWith("io.whatnot.core.state.") && !(object instanceof Applied));
    }

    private void count(Runnable work) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        long taken = StepCount.of(work, STEPS_MAX);
        mostAllocated = Math.max(mostAllocated, THREADS.getCurrentThreadAllocatedBytes() - before);
        steps += taken;
        longestTask = Math.max(longestTask, taken);
        if (beatSteps >= 0 && bystander.events == beats) {
            longestWait = Math.max(longestWait, steps - beatSteps);
            beatSteps = -1;
        }
    }
}
