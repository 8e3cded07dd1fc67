package io.whatnot.core.model;

/**
 * Traces requests from an application through the nodes and back. The methods are called for each request, including on
 * event loops and on the thread that applies the log. They must not block, throw or run application code. The module
 * {@code whatnot-opentelemetry} has an implementation for OpenTelemetry.
 */
public interface Tracing {
    /** Records no spans, but propagates incoming trace contexts. */
    Tracing NONE = new Tracing() {
        @Override
        public Span send(String request) {
            return Span.NONE;
        }

        @Override
        public Span receive(String request, String context) {
            return () -> context;
        }
    };

    /**
     * Called when an application sends a request.
     *
     * @param request its kind, such as {@code element_put}
     * @return a child of the calling thread's current span; {@link Span#NONE} if there is no current span
     */
    Span send(String request);

    /**
     * Called when a node receives a traced request.
     *
     * @param request its kind: {@code request} or {@code read}
     * @param context the {@link Span#context} of the sender; untrusted input that may be malformed
     */
    Span receive(String request, String context);

    /** One step of a request. */
    interface Span {
        /** The span of a request that is not traced. */
        Span NONE = () -> "";

        /**
         * The context for the next node, in the {@code traceparent} format of W3C Trace Context; empty if not traced.
         */
        String context();

        /**
         * Ends the span. Only the first call has an effect.
         *
         * @param error the error code (see docs/reference/errors.md); empty on success
         */
        default void end(String error) {}
    }
}
