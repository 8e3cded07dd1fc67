package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.cache.CacheHistory;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.time.Scheduler;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes a {@link Leadership} without an engine around it. */
public final class Leaderships {
    private Leaderships() {}

    public static Leadership of(NamespaceStateMachine machine, ReplicatedLog log, Scheduler scheduler) {
        return of(machine, log, scheduler, role -> {});
    }

    /** @param roles hears "elected", "serves" and "follows" */
    static Leadership of(
            NamespaceStateMachine machine, ReplicatedLog log, Scheduler scheduler, Consumer<String> roles) {
        StoredTtl storedTtl = new StoredTtl(machine, log, scheduler);
        return new Leadership(
                new NodeParts(
                        "here",
                        FeatureLevel.NEWEST,
                        500,
                        machine,
                        log,
                        scheduler,
                        Runnable::run,
                        storedTtl,
                        new AccessGate(),
                        new CacheHistory(machine.state()),
                        () -> null),
                new Leadership.Listener() {
                    @Override
                    public void elected() {
                        roles.accept("elected");
                    }

                    @Override
                    public void isCurrent() {}

                    @Override
                    public void serves() {
                        roles.accept("serves");
                    }

                    @Override
                    public void follows(@Nullable String leader) {
                        roles.accept("follows");
                    }
                });
    }
}
