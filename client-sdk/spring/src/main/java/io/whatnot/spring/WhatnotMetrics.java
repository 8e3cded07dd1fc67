package io.whatnot.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.whatnot.client.Recovered;
import java.util.concurrent.atomic.LongAdder;
import org.springframework.context.event.EventListener;

/** Counts what operators want to be told: sessions and leases that this process has lost. */
final class WhatnotMetrics implements MeterBinder {
    private final LongAdder sessionsLost = new LongAdder();
    private final LongAdder recoveries = new LongAdder();

    @EventListener
    void lost(SessionLost event) {
        sessionsLost.increment();
    }

    @EventListener
    void recovered(Recovered event) {
        recoveries.increment();
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        FunctionCounter.builder("whatnot.sessions.lost", sessionsLost, LongAdder::sum)
                .description("Sessions of this process that ended although it was running; its locks were lost")
                .register(registry);
        FunctionCounter.builder("whatnot.recoveries", recoveries, LongAdder::sum)
                .description("How often the cluster has lost its memory and started again")
                .register(registry);
    }
}
