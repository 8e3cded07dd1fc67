package io.whatnot.spring.leases;

import io.whatnot.client.internal.lease.DatabaseTransaction;
import io.whatnot.core.model.Target;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.util.ClassUtils;

/**
 * The entities that Hibernate has loaded before a lease. It returns them again without a query, so under the lease the method would
 * overwrite what the previous holder has written.
 *
 * <p>The cure is a refusal. Clearing the session would silently drop later changes of its entities, reloading them has no bound, and
 * a second session would need a second connection while the waiters hold the pool. What a request keeps under {@code open-in-view} is
 * refused at once. A caller's transaction usually has entities, so there the method only must not change them.
 */
final class OldEntities {
    static final boolean HAS_TRANSACTIONS = has("org.springframework.transaction.ConfigurableTransactionManager");

    private static final boolean HAS_HIBERNATE =
            HAS_TRANSACTIONS && has("org.springframework.orm.jpa.EntityManagerHolder") && has("org.hibernate.Session");

    private OldEntities() {}

    private static boolean has(String type) {
        return ClassUtils.isPresent(type, OldEntities.class.getClassLoader());
    }

    /**
     * Prepares the thread's sessions for the wait, and returns the check that must follow the method.
     *
     * @throws IllegalStateException if the method could get an entity from before its lease and before the running transaction
     */
    static Runnable beforeLease(AnnotatedMethod method, List<Target> targets) {
        if (!HAS_HIBERNATE) {
            return () -> {};
        }
        HibernateSessions.releaseIdleConnections();
        if (!HibernateSessions.haveEntities() || isReentry(targets)) {
            return () -> {};
        }
        if (TransactionWatch.entitiesAreFromOutside()) {
            throw method.refusal(
                    "this request has loaded entities before the lease, and its open session would return them unchanged, so an update"
                            + " could be lost. Set spring.jpa.open-in-view=false, or read them inside the method, or call"
                            + " EntityManager.clear() before it",
                    null);
        }
        if (DatabaseTransaction.keepsAll(targets)) {
            return () -> {};
        }
        Supplier<Optional<String>> changed = HibernateSessions.watchUnprotectedEntities();
        return () -> changed.get().ifPresent(entity -> {
            throw method.refusal(
                    "it has changed an entity " + entity
                            + " that its caller's transaction had loaded before the lease, so an"
                            + " update could be lost. Take the lease before that read, or call EntityManager.refresh inside the"
                            + " method, or give the entity a @Version",
                    null);
        });
    }

    /** Whether a session of this thread has any. */
    static boolean hasEntities() {
        return HAS_HIBERNATE && HibernateSessions.haveEntities();
    }

    /** The entities were then loaded under the lease. */
    private static boolean isReentry(List<Target> targets) {
        List<Target> held = LeasedCall.running()
                .flatMap(call -> call.lease().targets().stream())
                .toList();
        return targets.stream().allMatch(target -> held.stream().anyMatch(outer -> outer.covers(target)));
    }
}
