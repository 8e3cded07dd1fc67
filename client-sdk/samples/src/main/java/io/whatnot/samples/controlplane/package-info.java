/**
 * A small control plane whose instances need nothing but a directory. Three parts extend each other's resources in one tree:
 *
 * <pre>
 * /tenants/T/apps/A              the image, which {@link io.whatnot.samples.controlplane.Api} writes
 * /tenants/T/apps/A/zone         which the elected {@link io.whatnot.samples.controlplane.Scheduler} adds
 * /tenants/T/apps/A/running-on-I the image that runs, for as long as the {@link io.whatnot.samples.controlplane.Agent} of instance I does
 * /instances/I                   the live instances
 * /elections/scheduler           outside the tenants, because a lease inside one would hold up each lock on the whole tenant
 * /stats/starts                  a counter
 * </pre>
 *
 * <p>{@code scripts/demo control-plane} runs three instances, and kills two.
 */
@NullMarked
@Internal
package io.whatnot.samples.controlplane;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
