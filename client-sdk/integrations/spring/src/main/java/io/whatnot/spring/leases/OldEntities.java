package io.whatnot.spring.leases;

import io.whatnot.core.model.Target;
import java.util.List;
import org.hibernate.Session;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * The entities that a web request keeps under {@code open-in-view}. A later transaction gets them without a query, so under a lease it
 * would overwrite what the previous holder has written. The libraries are optional, so only method bodies name them.
 *
 * <p>The cure is a refusal. Clearing the session would silently drop later changes of its entities, reloading them has no bound, and
 * a second session would need a second connection while the waiters hold the pool.
 */
final class OldEntities {
    static final boolean HAS_TRANSACTIONS = has("org.springframework.transaction.ConfigurableTransactionManager");

    private static final boolean HAS_HIBERNATE =
            HAS_TRANSACTIONS && has("org.springframework.orm.jpa.EntityManagerHolder") && has("org.hibernate.Session");

    private OldEntities() {}

    private static boolean has(String type) {
        return ClassUtils.isPresent(type, OldEntities.class.getClassLoader());
    }

    /** Throws if the method could get an entity from before its lease and before the running transaction. */
    static void refuse(AnnotatedMethod method, List<Target> targets) {
        if (hasEntities() && TransactionWatch.entitiesAreFromOutside() && !isReentry(targets)) {
            throw method.refusal(
                    "this request has loaded entities before the lease, and its open session would return them unchanged, so an update"
                            + " could be lost. Set spring.jpa.open-in-view=false, or read them inside the method, or call"
                            + " EntityManager.clear() before it",
                    null);
        }
    }

    /** Whether a session of this thread has any. */
    static boolean hasEntities() {
        if (HAS_HIBERNATE) {
            for (Object resource :
                    TransactionSynchronizationManager.getResourceMap().values()) {
                if (resource instanceof EntityManagerHolder holder
                        && holder.getEntityManager().isOpen()
                        && holder.getEntityManager().getDelegate() instanceof Session session
                        && session.getStatistics().getEntityCount() > 0) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The entities were then loaded under the lease. */
    private static boolean isReentry(List<Target> targets) {
        List<Target> held = LeasedCall.running()
                .flatMap(call -> call.lease().targets().stream())
                .toList();
        return targets.stream().allMatch(target -> held.stream().anyMatch(outer -> outer.covers(target)));
    }
}
