package io.whatnot.node.port.http;

import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.observe.DurationHistogram;
import io.whatnot.core.engine.observe.RequestStatistics;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.lock.Locks;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The node's metrics in Prometheus format; docs/servers/monitoring.md lists them. They need no extra state: each scrape builds
 * them from the node's existing counters.
 */
final class Metrics implements AutoCloseable {
    /** A gauge, with the function that reads its value from the node's status. */
    private record Gauge(String name, String help, ToDoubleFunction<V1.StatusReply> value) {}

    private static final List<Gauge> GAUGES = List.of(
            new Gauge(
                    "whatnot_leader",
                    "1 if the node leads",
                    status -> status.getLeader().getHere() ? 1 : 0),
            new Gauge("whatnot_term", "The node's Raft term", V1.StatusReply::getTerm),
            new Gauge(
                    "whatnot_applied_index",
                    "Index of the last log entry that the node has applied",
                    V1.StatusReply::getAppliedIndex),
            new Gauge("whatnot_feature_level", "The cluster's feature level", V1.StatusReply::getFeatureLevel),
            new Gauge(
                    "whatnot_epoch",
                    "The number that rises when the cluster re-forms after a loss of memory, or raises its tokens",
                    V1.StatusReply::getEpoch),
            new Gauge(
                    "whatnot_recovery_left_seconds",
                    "Time for which the cluster still refuses writes after it lost its memory; 0 without a recovery",
                    status -> status.getRecoveryLeftMillis() / 1e3),
            new Gauge(
                    "whatnot_recovery_bound_seconds",
                    "Time that a recovery would last if it began now",
                    status -> status.getRecoveryBoundMillis() / 1e3),
            new Gauge(
                    "whatnot_certificate_expiry_timestamp_seconds",
                    "When the node's certificate expires, in seconds since 1970; 0 without TLS",
                    status -> status.getCertificateExpiresMillis() / 1e3),
            new Gauge("whatnot_members", "Members of the cluster", V1.StatusReply::getMembersCount),
            new Gauge("whatnot_namespaces", "Namespaces", V1.StatusReply::getNamespaces),
            new Gauge("whatnot_elements", "Elements of all namespaces", V1.StatusReply::getElements),
            new Gauge("whatnot_sessions", "Sessions of clients", V1.StatusReply::getSessions),
            new Gauge("whatnot_leases", "Locks and claims that are held", V1.StatusReply::getLeases),
            new Gauge(
                    "whatnot_waiting_requests", "Requests that wait for a lock or a claim", V1.StatusReply::getWaiting),
            new Gauge(
                    "whatnot_state_bytes", "Memory that the state uses, approximately", V1.StatusReply::getStateBytes),
            new Gauge(
                    "whatnot_state_max_bytes",
                    "Memory that the state may use; above it, the cluster refuses new data",
                    V1.StatusReply::getStateBytesMax),
            new Gauge(
                    "whatnot_connections",
                    "Streams from clients and followers to this node",
                    V1.StatusReply::getConnections),
            new Gauge("whatnot_watches", "Watches at this node", V1.StatusReply::getWatches),
            counted("whatnot_key_watches", "key_watches", "Watches of etcd's clients on this node"),
            counted("whatnot_watches_behind", "watches_behind", "Watches with clients that read events too slowly"),
            counted(
                    "whatnot_watch_lag_revisions",
                    "watch_revisions_behind",
                    "Revisions that the node has not sent yet to its slowest watch"),
            counted("whatnot_keys", "keys", "Keys of etcd's clients"),
            counted("whatnot_key_leases", "key_leases", "Leases of etcd's clients"),
            counted(
                    "whatnot_key_history_bytes",
                    "key_history_bytes",
                    "Memory that the history of keys uses, approximately"),
            counted("whatnot_etcd_connections", "etcd_connections", "Connections of etcd's clients"),
            counted("whatnot_etcd_open_calls", "etcd_open_calls", "Calls and streams of etcd's clients that are open"),
            counted(
                    "whatnot_etcd_buffered_bytes",
                    "etcd_buffered_bytes",
                    "Memory for the open calls and unread replies of etcd's clients"),
            counted(
                    "whatnot_copies",
                    "copies",
                    "Instances that have the current data of an elastic cluster; 0 on other nodes"),
            counted("whatnot_log_bytes", "log_bytes", "Size of the Raft log in bytes, approximately"),
            counted("whatnot_log_entries", "log_entries", "Entries in the Raft log"));

    /** A gauge whose value comes from the counters map of the status. */
    private static Gauge counted(String name, String counter, String help) {
        return new Gauge(name, help, status -> status.getCountersOrDefault(counter, 0));
    }

    /** Help texts, keyed by the counter's name in the node's status. */
    private static final Map<String, String> COUNTERS = Map.ofEntries(
            Map.entry("entries_applied", "Log entries that the node has applied"),
            Map.entry("requests_applied", "Requests in the log entries that the node has applied"),
            Map.entry("events", "Events for watches"),
            Map.entry("requests_received", "Calls that the node has received"),
            Map.entry("requests_forwarded", "Requests that the node has forwarded to the leader"),
            Map.entry("reads", "Read requests that the node has received"),
            Map.entry("malformed_calls", "Calls that violated the protocol"),
            Map.entry("connections_refused", "Connections that the node refused because too many were open"),
            Map.entry(
                    "connections_cut_off", "Connections that the node closed because the client did not read its data"),
            Map.entry("streams_broken", "Streams that the node closed because of invalid data"),
            Map.entry("etcd_calls", "Calls of etcd's clients that the node has accepted"),
            Map.entry("etcd_over_limit", "Calls and connections of etcd's clients that were over a limit"),
            Map.entry("snapshots", "Snapshots that the node has written"),
            Map.entry("watches_compacted", "Watches that were too far behind for the node's event history"),
            Map.entry("queue_log_left_out", "Entries that the node could not write to the queue log in time"),
            Map.entry("audit_left_out", "Log entries with records that the node left out of the audit log"),
            Map.entry("logins_refused", "Refused logins"),
            Map.entry("calls_unauthenticated", "Calls without valid credentials"),
            Map.entry("observer_failures", "Internal errors that did not stop the node; please report them"));

    private static final String REFUSED = "refused_";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics collections = new JvmGcMetrics();
    private final LockAges ages = new LockAges();
    private final Engine engine;
    private final Supplier<V1.StatusReply> status;

    Metrics(Engine engine, Supplier<V1.StatusReply> status) {
        this.engine = engine;
        this.status = status;
        collections.bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        registry.getPrometheusRegistry().register((MultiCollector) this::collect);
    }

    void addTo(Routes routes) {
        routes.status(
                "/metrics",
                exchange -> exchange.answer(
                        HttpResponseStatus.OK,
                        "text/plain; version=0.0.4; charset=utf-8",
                        registry.scrape().getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public void close() {
        collections.close();
        registry.close();
    }

    private MetricSnapshots collect() {
        V1.StatusReply now = status.get();
        List<MetricSnapshot> all = new ArrayList<>();
        all.add(gauge(
                "whatnot_ready",
                "1 if the node serves clients",
                engine.problem().isEmpty() ? 1 : 0));
        GAUGES.forEach(gauge -> all.add(gauge(gauge.name, gauge.help, gauge.value.applyAsDouble(now))));
        COUNTERS.forEach((name, help) -> all.add(counter(name, help)
                .dataPoint(point(Labels.EMPTY, now.getCountersOrDefault(name, 0)))
                .build()));
        all.add(refusals(now));
        all.add(gauge(
                "whatnot_snapshot_seconds",
                "Duration of the node's last snapshot",
                now.getCountersOrDefault("snapshot_millis", 0) / 1e3));
        Locks locks = engine.state().locks();
        long timeMillis = engine.timeMillis();
        all.add(gauge(
                "whatnot_oldest_lease_seconds",
                "Time for which the oldest lock or claim has been held",
                ages.oldestLeaseMillis(locks, timeMillis) / 1e3));
        all.add(gauge(
                "whatnot_oldest_wait_seconds",
                "Time for which the oldest waiting request has waited",
                LockAges.oldestWaitMillis(locks, timeMillis) / 1e3));
        all.add(gauge(
                "whatnot_cached_leases",
                "Cached leases that are not recalled",
                locks.recallable().count()));
        all.add(requests());
        RequestStatistics requests = engine.requests();
        all.add(counter("lease_recalls", "Cached leases that this node recalled as leader")
                .dataPoint(point(Labels.EMPTY, requests.recalls()))
                .build());
        all.add(histogram(
                "whatnot_commit_seconds",
                "Time from creating a log entry as leader to applying it",
                requests.commits()));
        all.add(histogram(
                "whatnot_apply_seconds", "Time that this node took to apply a log entry", requests.applies()));
        all.add(histogram(
                "whatnot_lease_wait_seconds",
                "Time for which requests for locks and claims waited until this node granted them as leader",
                requests.waits()));
        all.add(histogram(
                "whatnot_lease_hold_seconds",
                "Time for which locks and claims were held, if they ended while this node was the leader",
                requests.holds()));
        return new MetricSnapshots(all);
    }

    private static GaugeSnapshot gauge(String name, String help, double value) {
        return GaugeSnapshot.builder()
                .name(name)
                .help(help)
                .dataPoint(GaugeDataPointSnapshot.builder().value(value).build())
                .build();
    }

    private static CounterSnapshot.Builder counter(String name, String help) {
        return CounterSnapshot.builder().name("whatnot_" + name).help(help);
    }

    private static CounterDataPointSnapshot point(Labels labels, long value) {
        return CounterDataPointSnapshot.builder()
                .labels(labels)
                .value((double) value)
                .build();
    }

    private static CounterSnapshot refusals(V1.StatusReply now) {
        CounterSnapshot.Builder all = counter("refusals", "Calls that this node refused, by error code");
        now.getCountersMap().forEach((name, count) -> {
            if (name.startsWith(REFUSED)) {
                all.dataPoint(point(Labels.of("code", name.substring(REFUSED.length())), count));
            }
        });
        return all.build();
    }

    private CounterSnapshot requests() {
        CounterSnapshot.Builder all =
                counter("requests", "Requests that this node has processed as leader, by command and outcome");
        for (RequestStatistics.Outcome each : engine.requests().outcomes()) {
            all.dataPoint(point(Labels.of("command", each.command(), "outcome", each.outcome()), each.count()));
        }
        return all.build();
    }

    private static HistogramSnapshot histogram(String name, String help, DurationHistogram durations) {
        return HistogramSnapshot.builder()
                .name(name)
                .help(help)
                .dataPoint(HistogramDataPointSnapshot.builder()
                        .classicHistogramBuckets(ClassicHistogramBuckets.of(durations.bounds(), durations.counts()))
                        .sum(durations.sumMicros() / 1e6)
                        .build())
                .build();
    }
}
