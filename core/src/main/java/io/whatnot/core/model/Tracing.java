package io.whatnot.core.model;

/**
 * Follows requests from an application through the nodes and back, for a tracing system. Its methods are called for each request, also on
 * event loops and on the thread that applies the log: they must neither block nor throw, nor run code of the application. The module {@code whatnot-opentelemetry} has one for OpenTelemetry.
 */
public interface Tracing {
    /** Traces nothing, and passes on what others trace. */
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
     * An application sends a request.
     *
     * @param request its kind, such as {@code element_put}
     * @return its span, as part of the one that the calling thread is in; {@link Span#NONE} if it is in none
     */
    Span send(String request);

    /**
     * A node receives a request that is traced.
     *
     * @param request its kind: {@code request} or {@code read}
     * @param context the {@link Span#context} of the sender. It may be anything, for it comes from outside
     */
    Span receive(String request, String context);

    /** One step of a request. */
    interface Span {
        /** Of a request that is not traced. */
        Span NONE = () -> "";

        /** What the next node is told, as in the header {@code traceparent} of W3C Trace Context; empty if the request is not traced. */
        String context();

        /**
         * The step is over. Only the first call counts.
         *
         * @param error the code of docs/errors.md that it failed with; empty if it did not
         */
        default void end(String error) {}
    }
}
