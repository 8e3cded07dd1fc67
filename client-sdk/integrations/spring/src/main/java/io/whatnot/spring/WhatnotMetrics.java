package io.whatnot.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Recovered;
import java.util.concurrent.atomic.LongAdder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.event.EventListener;

/** Counts what operators want to be told: sessions and leases that this process has lost, and copies of the data. */
final class WhatnotMetrics implements MeterBinder {
    private final LongAdder sessionsLost = new LongAdder();
    private final LongAdder recoveries = new LongAdder();
    private final ObjectProvider<NamespaceManager> managers;

    WhatnotMetrics(ObjectProvider<NamespaceManager> managers) {
        this.managers = managers;
    }

    /** The manager is looked up late, because its customizers may need the registry. */
    private double copies() {
        return managers.stream()
                .flatMapToInt(manager -> manager.copies().stream())
                .asDoubleStream()
                .min()
                .orElse(Double.NaN);
    }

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
        Gauge.builder("whatnot.copies", this::copies)
                .description("Instances that have the current data of the elastic cluster; NaN without such a cluster")
                .register(registry);
        FunctionCounter.builder("whatnot.recoveries", recoveries, LongAdder::sum)
                .description("How often the cluster has lost its memory and started again")
                .register(registry);
    }
}
