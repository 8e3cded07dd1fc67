/**
 * The Java API of Whatnot.
 *
 * <p><b>Start.</b> A {@link io.whatnot.client.NamespaceManager} is a client of a cluster, or of a cluster inside this process.
 * Create one and keep it. It has {@link io.whatnot.client.Namespace namespaces}. Each is a tree of elements with its own locks
 * and watches:
 *
 * <pre>{@code
 * try (NamespaceManager whatnot = NamespaceManager.connect("a:7400,b:7400,c:7400")) {
 *     Namespace shop = whatnot.namespace("shop");
 *     shop.put("/config/rate", Value.of("0.19"));
 *     try (LeaseContext lease = shop.lease("/orders/eu").prefix().waitTimeout(Duration.ofSeconds(3)).acquire()) {
 *         shop.put("/orders/eu/42", Value.of("paid"), Put.with().lease(lease));
 *     }
 * }
 * }</pre>
 *
 * <p><b>Locks stop other writers.</b> While a lease is held, the servers refuse changes from other clients to the elements that
 * it covers: LOCKED. Always name the lease in your own changes: if the lease has ended, the servers then refuse them with
 * STALE_TOKEN.
 *
 * <p><b>Owners.</b> A lock belongs to a lease, not to a thread. Locks conflict only if they have different <em>owners</em>.
 * Blocking calls use the calling thread as owner; each asynchronous call has its own owner. So a thread may write under its lock
 * with blocking calls, and may lock the path again inside {@code call}. An asynchronous call must name the lease. A lease from
 * {@code acquire} is not re-entered, because the thread may have handed it to another.
 *
 * <p><b>Transactions.</b> {@link io.whatnot.client.Namespace#transact} checks conditions and then executes several operations in
 * one revision, all or none. Each operation is checked against the locks of other clients.
 *
 * <p><b>Duration of leases.</b> A lease lasts as long as its session, which the SDK keeps alive. With a {@code ttl} it also has a
 * deadline, which only {@code renew} extends. {@link io.whatnot.client.LeaseContext#isHeld} uses this client's monotonic clock,
 * and returns false before the servers end the lease. The SDK reports a lost lease once: it completes {@code lost()}, and
 * interrupts the body of {@code call}.
 *
 * <p><b>Recipes.</b> {@link io.whatnot.client.Namespace#cache} keeps a copy of a subtree in memory. {@link
 * io.whatnot.client.Namespace#leadership} elects a leader. {@link io.whatnot.client.Namespace#keep} registers an instance as long
 * as its process runs. {@link io.whatnot.client.Namespace#runOnce} runs a scheduled job in one process. {@link
 * io.whatnot.client.Namespace#rateLimiter} limits how often all processes together do something.
 *
 * <p><b>Failures.</b> The SDK retries requests when the leader or the connection changes, until their time is over. Each request
 * takes effect at most once. A failed request throws {@link io.whatnot.client.WhatnotException} with a code, and whether it may
 * have had an effect.
 *
 * <p><b>Loss of memory.</b> By default a cluster keeps its state in memory. If a majority loses it at once, elements may be
 * deleted or have old values. For some time the cluster then refuses locks and changes with RECOVERING, and the SDK retries them.
 * The SDK reclaims its leases automatically, with the same tokens. {@code onRecovered} reports which leases were lost.
 *
 * <p><b>Threads.</b> The SDK completes futures and calls listeners on its own threads, never on those of the network. They have
 * the context class loader of the thread that created the client. Callbacks may block: the client then starts more threads, up to
 * 1,000. At that limit, further callbacks wait until one returns. {@code isHeld} and the interrupt of {@code call} do not depend
 * on these threads. The listener of a watch gets one call at a time.
 */
@NullMarked
@PublicApi
package io.whatnot.client;

import io.whatnot.core.annotation.PublicApi;
import org.jspecify.annotations.NullMarked;
