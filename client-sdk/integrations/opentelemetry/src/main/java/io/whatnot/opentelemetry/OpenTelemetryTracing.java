package io.whatnot.opentelemetry;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.whatnot.core.model.Tracing;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Traces requests with OpenTelemetry. An application gives it to {@code NamespaceManager.builder().withTracing(...)}. Nodes with this module on their
 * class path use it by themselves, with what their process has set as {@link GlobalOpenTelemetry}: the Java agent does that.
 *
 * <p>Samplers and exporters are code of the application, and requests end on threads that must not wait for it. So each span is made afterwards, on a thread of
 * its own, with the times at which the request began and ended. All spans of a request are children of the application's span. If more than {@link
 * #SPANS_WAITING_MAX} spans wait to be made, further ones are left out.
 */
public final class OpenTelemetryTracing implements Tracing {
    private static final String TRACEPARENT = "traceparent";

    private static final int SPANS_WAITING_MAX = 10_000;

    /** Its thread ends after a second without spans, so it does not outlive the application. */
    private static final ThreadPoolExecutor SPANS = new ThreadPoolExecutor(
            1,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(SPANS_WAITING_MAX),
            task -> {
                Thread thread = new Thread(task, "whatnot-tracing");
                thread.setDaemon(true);
                return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    static {
        SPANS.allowCoreThreadTimeOut(true);
    }

    private static final TextMapPropagator PROPAGATOR = W3CTraceContextPropagator.getInstance();

    private static final TextMapGetter<String> GETTER = new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // it is abstract in the versions that Spring Boot chooses
        public Iterable<String> keys(String traceparent) {
            return List.of(TRACEPARENT);
        }

        @Override
        public @Nullable String get(@Nullable String traceparent, String key) {
            return key.equals(TRACEPARENT) ? traceparent : null;
        }
    };

    private final Supplier<OpenTelemetry> telemetry;

    /** Uses the global one, as it is at each request. */
    public OpenTelemetryTracing() {
        this(GlobalOpenTelemetry::getOrNoop);
    }

    private OpenTelemetryTracing(Supplier<OpenTelemetry> telemetry) {
        this.telemetry = telemetry;
    }

    /** Uses that one, of Spring Boot for instance. */
    public static OpenTelemetryTracing of(OpenTelemetry telemetry) {
        Objects.requireNonNull(telemetry, "telemetry must not be null");
        return new OpenTelemetryTracing(() -> telemetry);
    }

    @Override
    public Span send(String request) {
        String[] traceparent = {""};
        PROPAGATOR.inject(Context.current(), traceparent, (carrier, key, value) -> {
            if (carrier != null && key.equals(TRACEPARENT)) {
                carrier[0] = value;
            }
        });
        return traceparent[0].isEmpty() ? Span.NONE : new Step(request, SpanKind.CLIENT, traceparent[0]);
    }

    @Override
    public Span receive(String request, String context) {
        return new Step(request, SpanKind.SERVER, context);
    }

    private final class Step implements Span {
        private final String request;
        private final SpanKind kind;
        private final String context;
        private final Instant begun = Instant.now();
        private final AtomicBoolean ended = new AtomicBoolean();

        Step(String request, SpanKind kind, String context) {
            this.request = request;
            this.kind = kind;
            this.context = context;
        }

        @Override
        public String context() {
            return context;
        }

        @Override
        public void end(String error) {
            if (!ended.getAndSet(true)) {
                Instant now = Instant.now();
                try {
                    SPANS.execute(() -> makeSpan(now, error));
                } catch (OutOfMemoryError noThread) {
                    // The span is left out. The request must not fail for it.
                }
            }
        }

        private void makeSpan(Instant end, String error) {
            io.opentelemetry.api.trace.Span span = telemetry
                    .get()
                    .getTracer("io.whatnot")
                    .spanBuilder("whatnot " + request)
                    .setSpanKind(kind)
                    .setParent(PROPAGATOR.extract(Context.root(), context, GETTER))
                    .setStartTimestamp(begun)
                    .startSpan();
            if (!error.isEmpty()) {
                span.setAttribute("error.type", error);
                span.setStatus(StatusCode.ERROR);
            }
            span.end(end);
        }
    }
}
