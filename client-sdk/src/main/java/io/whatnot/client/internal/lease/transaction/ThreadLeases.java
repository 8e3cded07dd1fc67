package io.whatnot.client.internal.lease.transaction;

import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.lease.LeaseKeeper;
import io.whatnot.core.model.LeaseCommand;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leases that the current thread works under, in all clients.
 *
 * <p>Inside {@code call}, that is certain. A lease from {@code acquire()} is ambiguous: the thread may be inside its {@code try}
 * block, or may have handed it to a worker and begun its next task. So the safe reading is chosen each time. The thread's
 * transactions need that lease, and its next request does not re-enter it.
 */
public final class ThreadLeases {
    private record Call(TakenLease lease, @Nullable Call outer) {}

    private static final ScopedValue<Call> INNERMOST = ScopedValue.newInstance();

    /** Those that it has taken without a call. Weak, because a program may let a lease expire and never close it. */
    private static final ThreadLocal<List<WeakReference<TakenLease>>> TAKEN = ThreadLocal.withInitial(ArrayList::new);

    private ThreadLeases() {}

    static <T extends @Nullable Object> T call(TakenLease lease, Callable<T> body) throws Exception {
        return ScopedValue.where(INNERMOST, new Call(lease, innermost())).call(body::call);
    }

    private static @Nullable Call innermost() {
        return INNERMOST.isBound() ? INNERMOST.get() : null;
    }

    static void add(TakenLease lease) {
        TAKEN.get().add(new WeakReference<>(lease));
    }

    /** The thread closes the client, so its later transactions don't rely on the leases that it has left open. */
    public static void forget(LeaseKeeper keeper) {
        TAKEN.get().removeIf(reference -> {
            TakenLease lease = reference.get();
            return lease != null && lease.source.keeper() == keeper;
        });
    }

    /** The leases without which its transactions must not commit. Some may be lost. */
    static List<TakenLease> protecting() {
        List<TakenLease> leases = new ArrayList<>(taken(TakenLease::protectsItsThread));
        for (Call call = innermost(); call != null; call = call.outer) {
            if (call.lease.isOpen()) {
                leases.add(call.lease);
            }
        }
        return leases;
    }

    /** A lease that the request would re-enter, although another thread may be working under it; null if there is none. */
    public static @Nullable TakenLease handedOutAgainst(LeaseKeeper keeper, LeaseCommand.Acquire request) {
        List<TakenLease> found = taken(lease -> lease.isHandedOut()
                && lease.source.keeper() == keeper
                && lease.held.conflictsWith(request)
                && lease.held.isHeld()
                && !isCalling(lease));
        return found.isEmpty() ? null : found.getFirst();
    }

    /** A lease of another owner that covers the request, and in whose {@code call} the thread runs; null if there is none. */
    static @Nullable TakenLease borrowedFor(LeaseSource source, LeaseCommand.Acquire request, String owner) {
        for (Call call = innermost(); call != null; call = call.outer) {
            TakenLease lease = call.lease;
            if (!lease.isOwnedBy(owner)
                    && lease.isOpen()
                    && lease.isIn(source)
                    && request.targets().stream()
                            .allMatch(asked -> lease.held.targets().stream().anyMatch(held -> held.covers(asked)))) {
                return lease;
            }
        }
        return null;
    }

    @SuppressWarnings("ReferenceEquality")
    static boolean isCalling(TakenLease lease) {
        Call call = innermost();
        while (call != null && call.lease != lease) {
            call = call.outer;
        }
        return call != null;
    }

    /** Selects among those of the thread's present owner, and forgets those that have ended. */
    private static List<TakenLease> taken(Predicate<TakenLease> wanted) {
        List<WeakReference<TakenLease>> all = TAKEN.get();
        if (all.isEmpty()) {
            return List.of();
        }
        List<TakenLease> selected = new ArrayList<>(0);
        all.removeIf(reference -> {
            TakenLease lease = reference.get();
            boolean hasEnded = lease == null || !(lease.isOpen() || lease.isHandedOut());
            if (lease != null && !hasEnded && wanted.test(lease) && lease.isTakenFor(Owners.ofThread())) {
                selected.add(lease);
            }
            return hasEnded;
        });
        return List.copyOf(selected);
    }
}
