package io.whatnot.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The locks for ShedLock.
 *
 * @param expiry When a lock ends that its job does not unlock. With "with-session", the lock of a dead process is free
 *     after the session's ttl, and a job whose process loses its session is interrupted.
 */
@ConfigurationProperties("whatnot.shedlock")
record ShedLockProperties(@DefaultValue("lock-at-most-for") LeaseLockProvider.Expiry expiry) {}
