/**
 * Implements {@code @WithLease} and {@code @RunOnce}. The SDK itself keeps a lease until the end of a transaction.
 *
 * <p>{@code LeaseAdvisor} sends the calls of a method to its {@code LeasedMethod}, which fills in a {@code PathTemplate}. {@code
 * JobScheduling} gives each scheduled method a {@code Job}, and {@code Firings} that know their times. Both run the method as a {@code
 * LeasedCall}, and {@code TransactionWatch} reports each commit to the SDK. {@code AnnotatedBeans} refuses at the start what can't work.
 */
@NullMarked
@Internal
package io.whatnot.spring.leases;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
