/**
 * Clients that use keys as etcd's clients do, and the checkers of what they are told. The simulation and the fault runs
 * share both, and differ only in their {@link io.whatnot.core.testing.etcd.KeyWay}.
 *
 * <p>{@link io.whatnot.core.testing.etcd.KeyWorkload} runs the clients on one thread. They write every call and every
 * response of a watch into a {@link io.whatnot.core.testing.etcd.Journal}, and {@link
 * io.whatnot.core.testing.etcd.Verdict} judges it at the end.
 *
 * <p>The checkers see nothing but what clients see, and need no search. One watcher of all keys yields a {@link
 * io.whatnot.core.testing.etcd.Timeline} of the keys at each revision. Every write stores a value of its own, so each
 * revision names its write, also one that was never answered. That watcher is not trusted: a change that it misses or
 * invents contradicts a call.
 */
@NullMarked
package io.whatnot.core.testing.etcd;

import org.jspecify.annotations.NullMarked;
