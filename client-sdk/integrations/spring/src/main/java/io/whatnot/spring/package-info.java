/**
 * Whatnot for Spring Boot. Set {@code whatnot.endpoints}, or the {@linkplain io.whatnot.spring.ElasticProperties properties of an elastic
 * cluster}, and the application has a {@link io.whatnot.client.NamespaceManager} and its health
 * and metrics. Set {@code whatnot.namespace} too, and it has a {@link io.whatnot.client.Namespace}, {@link io.whatnot.spring.WithLease},
 * {@link io.whatnot.spring.RunOnce}, and locks for Spring Integration and
 * ShedLock if these are on the class path. {@link io.whatnot.spring.WhatnotProperties} lists the properties of the client, and {@code
 * whatnot.shedlock.expiry} is a {@link io.whatnot.spring.LeaseLockProvider.Expiry}. With {@code whatnot.cache.enabled=true}, the
 * application has a {@link io.whatnot.spring.CoherentCacheManager}.
 */
@NullMarked
@PublicApi
package io.whatnot.spring;

import io.whatnot.core.annotation.PublicApi;
import org.jspecify.annotations.NullMarked;
