/** Traces of requests with OpenTelemetry: see {@link io.whatnot.opentelemetry.OpenTelemetryTracing}. */
@NullMarked
@PublicApi
package io.whatnot.opentelemetry;

import io.whatnot.core.annotation.PublicApi;
import org.jspecify.annotations.NullMarked;
