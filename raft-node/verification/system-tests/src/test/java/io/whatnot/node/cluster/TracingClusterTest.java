package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Value;
import io.whatnot.opentelemetry.OpenTelemetryTracing;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One trace from the application through a follower and the leader. */
@Timeout(300)
final class TracingClusterTest {
    private final InMemorySpanExporter spans = InMemorySpanExporter.create();
    private final OpenTelemetrySdk telemetry = OpenTelemetrySdk.builder()
            .setTracerProvider(SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(spans))
                    .build())
            .build();

    @BeforeEach
    void theNodesHaveATracingSystem() {
        GlobalOpenTelemetry.resetForTest();
        GlobalOpenTelemetry.set(telemetry);
    }

    @AfterEach
    void close() {
        GlobalOpenTelemetry.resetForTest();
        telemetry.close();
    }

    @Test
    void aRequestIsOneTraceFromTheApplicationThroughAFollowerToTheLeader(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = TestCluster.of(folder, 3)) {
            cluster.startAll();
            // After an election, a request takes another way, or is sent twice. So only a round within one term counts.
            while (true) {
                int follower = (cluster.awaitLeader() + 1) % 3;
                long term = cluster.node(follower).status().getTerm();
                try {
                    assertOneTraceThrough(cluster.endpoint(follower));
                    return;
                } catch (AssertionError | ConditionTimeoutException failure) {
                    if (cluster.node(cluster.awaitLeader()).status().getTerm() == term) {
                        throw failure;
                    }
                }
            }
        }
    }

    private void assertOneTraceThrough(String follower) throws InterruptedException {
        spans.reset();
        try (NamespaceManager client = NamespaceManager.builder()
                .followLeader(false)
                .withTracing(OpenTelemetryTracing.of(telemetry))
                .connect(follower)) {
            Namespace namespace = client.namespace("shop");
            namespace.put("/a", Value.of("1"));
            assertThat(spans.getFinishedSpanItems())
                    .as("of what the application does not trace")
                    .isEmpty();

            Span order = telemetry.getTracer("test").spanBuilder("order").startSpan();
            try (Scope scope = order.makeCurrent()) {
                assertThat(scope).isNotNull();
                namespace.put("/a", Value.of("2"));
                assertThatThrownBy(() ->
                                namespace.put("/a", Value.of("3"), Put.with().ifAbsent()))
                        .isInstanceOf(WhatnotException.class);
            }
            String trace = order.getSpanContext().getTraceId();

            await().atMost(Duration.ofSeconds(30))
                    .until(() -> spans.getFinishedSpanItems().size() >= 6);
            List<SpanData> all = spans.getFinishedSpanItems();
            assertThat(all).allSatisfy(span -> assertThat(span.getTraceId()).isEqualTo(trace));
            assertThat(all)
                    .extracting(SpanData::getParentSpanId)
                    .containsOnly(order.getSpanContext().getSpanId());
            assertThat(all)
                    .extracting(SpanData::getName)
                    .as("twice from the client, the follower and the leader")
                    .containsExactlyInAnyOrder(
                            "whatnot element_put",
                            "whatnot request",
                            "whatnot request",
                            "whatnot element_put",
                            "whatnot request",
                            "whatnot request");
            assertThat(all.stream()
                            .filter(span -> span.getAttributes().toString().contains("ELEMENT_EXISTS"))
                            .count())
                    .as("steps that say how the second put failed")
                    .isEqualTo(3);
        }
    }
}
