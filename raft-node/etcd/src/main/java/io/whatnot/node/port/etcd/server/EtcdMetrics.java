package io.whatnot.node.port.etcd.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.sun.management.UnixOperatingSystemMXBean;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.time.ProcessUsage;
import io.whatnot.node.port.etcd.EtcdMethods;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.connection.Outcomes;
import io.whatnot.node.port.etcd.json.JsonRoutes;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.commons.lang3.StringUtils;

/**
 * The page /metrics, with etcd's names for the figures that a node has; docs/servers/etcd.md lists them. It writes Prometheus'
 * text itself, because only {@code listen.http} may need Prometheus' library.
 */
final class EtcdMetrics {
    private final Engine engine;
    private final KeyService keys;
    private final Outcomes outcomes;
    private final BooleanSupplier isLearner;

    EtcdMetrics(Engine engine, KeyService keys, Outcomes outcomes, BooleanSupplier isLearner) {
        this.engine = engine;
        this.keys = keys;
        this.outcomes = outcomes;
        this.isLearner = isLearner;
    }

    /** The executor writes the page, because the figures of the process come from files. */
    EtcdMethod<Empty> method(Executor executor) {
        Empty none = Empty.getDefaultInstance();
        return EtcdMethod.unary(
                JsonRoutes.METRICS,
                List.of(),
                none,
                none,
                (call, request) -> executor.execute(() -> call.reply(ByteString.copyFromUtf8(text()))));
    }

    private String text() {
        Page page = new Page();
        addNode(page);
        addCalls(page);
        addProcess(page);
        return page.text.toString();
    }

    private void addNode(Page page) {
        V1.StatusReplyOrBuilder status = engine.status();
        page.gauge(
                "etcd_server_has_leader",
                "1 if the node knows a leader",
                !status.getLeader().getEndpoint().isEmpty());
        page.gauge(
                "etcd_server_is_leader",
                "1 if the node leads",
                status.getLeader().getHere());
        page.gauge("etcd_server_is_learner", "1 if the node is a learner", isLearner.getAsBoolean());
        page.counter("etcd_server_leader_changes_seen_total", "Leaders that the node has seen", keys.leaderChanges());
        page.counter(
                "etcd_server_proposals_failed_total",
                "Writes that were not committed in time, or whose outcome stayed unknown",
                keys.failedWrites());
        page.gauge("etcd_server_proposals_applied_total", "Index of the last applied entry", status.getAppliedIndex());
        page.begin("etcd_server_version", "gauge", "The version of etcd whose API the node serves");
        page.sample("etcd_server_version{server_version=\"" + EtcdMethods.VERSION + "\"}", 1);

        // The history gives way before the state is full, so it would only raise false alarms.
        long bytes = Math.max(1, status.getStateBytes() - status.getCountersOrDefault("key_history_bytes", 0));
        page.gauge("etcd_mvcc_db_total_size_in_bytes", "Size of the state, without the history of keys", bytes);
        page.gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "The same: there is no file to defragment", bytes);
        page.gauge("etcd_server_quota_backend_bytes", "Size from which puts are refused", status.getStateBytesMax());
        page.gauge("etcd_debugging_mvcc_keys_total", "Keys", status.getCountersOrDefault("keys", 0));
        page.gauge("etcd_debugging_mvcc_watcher_total", "Watches at this node", keys.watchCount());
    }

    private void addCalls(Page page) {
        page.begin("grpc_server_handled_total", "counter", "Calls that have ended, over gRPC or as JSON");
        for (Map.Entry<Outcomes.Outcome, Long> each : outcomes.all()) {
            if (!each.getKey().method().equals(JsonRoutes.METRICS)) {
                page.sample("grpc_server_handled_total{" + labels(each.getKey()) + "}", each.getValue());
            }
        }
    }

    private static String labels(Outcomes.Outcome outcome) {
        int slash = outcome.method().indexOf('/');
        String type = switch (outcome.shape()) {
            case UNARY -> "unary";
            case REPLIES_STREAM -> "server_stream";
            case BOTH_STREAM -> "bidi_stream";
        };
        return "grpc_code=\"%s\",grpc_method=\"%s\",grpc_service=\"%s\",grpc_type=\"%s\""
                .formatted(
                        nameInGo(outcome.code()),
                        outcome.method().substring(slash + 1),
                        outcome.method().substring(0, slash),
                        type);
    }

    private static String nameInGo(Code code) {
        return switch (code) {
            case OK -> "OK";
            case CANCELLED -> "Canceled";
            default ->
                Arrays.stream(code.name().toLowerCase(Locale.ROOT).split("_"))
                        .map(StringUtils::capitalize)
                        .collect(Collectors.joining());
        };
    }

    /** Leaves out what the operating system does not tell. */
    private static void addProcess(Page page) {
        long startMillis = ProcessUsage.startMillis();
        page.gauge(
                "process_start_time_seconds", "When the process started, in seconds since 1970", startMillis / 1_000);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            page.counter(
                    "process_cpu_seconds_total", "Processor time of the process", system.getProcessCpuTime() / 1e9);
            page.gauge("process_open_fds", "Open files and connections", system.getOpenFileDescriptorCount());
            page.gauge("process_max_fds", "The limit of open files", system.getMaxFileDescriptorCount());
        }
        ProcessUsage.residentBytes()
                .ifPresent(bytes -> page.gauge("process_resident_memory_bytes", "Memory of the process", bytes));
    }

    private static final class Page {
        final StringBuilder text = new StringBuilder();

        void gauge(String name, String help, boolean value) {
            gauge(name, help, value ? 1 : 0);
        }

        void gauge(String name, String help, long value) {
            begin(name, "gauge", help);
            sample(name, value);
        }

        void counter(String name, String help, Number value) {
            begin(name, "counter", help);
            sample(name, value);
        }

        void begin(String name, String type, String help) {
            text.append("# HELP %s %s\n# TYPE %s %s\n".formatted(name, help, name, type));
        }

        void sample(String series, Number value) {
            text.append(series).append(' ').append(value).append('\n');
        }
    }
}
