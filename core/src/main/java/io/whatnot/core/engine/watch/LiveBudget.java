package io.whatnot.core.engine.watch;

import java.util.HashMap;
import java.util.Map;

/**
 * Decides which live watches stay live during one turn of the hub. All connections share one budget. When a crowd has spent it, each
 * connection still has a small allowance, so a watcher with few events gets them at once.
 */
final class LiveBudget implements Delivery.Payer {
    private static final int ALLOWANCE = 500;

    private final Budget shared = new Budget(Budget.TURN);
    private final Map<WatchConnection, Long> spent = new HashMap<>();

    @Override
    public boolean pay(WatchConnection connection, long steps) {
        if (shared.isSpent()) {
            return spent.merge(connection, steps, Long::sum) <= ALLOWANCE;
        }
        shared.spend(steps);
        return true;
    }
}
