/** Traces of requests with OpenTelemetry: see {@link io.whatnot.opentelemetry.OpenTelemetryTracing}. */
@NullMarked
package io.whatnot.opentelemetry;

import org.jspecify.annotations.NullMarked;
