package io.whatnot.spring;

import io.whatnot.client.LossReason;

/**
 * An event for methods with {@code @EventListener}: the session of this process has ended, with its locks and ephemeral elements. The next
 * request opens a new one. After a loss of the cluster's memory there is another event, {@link io.whatnot.client.Recovered}.
 *
 * @param reason why
 */
public record SessionLost(LossReason reason) {}
