/**
 * {@code scripts/checks/soak}: the life of a service, with an update every minute. Some processes never restart, and nothing that they
 * keep may grow. All paths, keys and addresses change all the time, so that whatever is kept for each of them shows.
 *
 * <p>{@code Series} compares the second third of the samples with the last, and {@code Gauge} says how much growth is noise.
 *
 * <p>Two kinds of growth are no leak. Native memory includes compiled code, which grows until Java has compiled the rare paths too.
 * And while a node is down, the leader's heap is a few MiB larger, because gRPC keeps each refused connection for 20 s.
 */
package io.whatnot.node.soak;
