package io.whatnot.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The locks for Spring Integration.
 *
 * @param cached Whether this process keeps a lock after its use, until another process wants it. Locking it again then sends no
 *     request. If the process dies, its kept locks block others until its session ends.
 */
@ConfigurationProperties("whatnot.lock-registry")
record LockRegistryProperties(@DefaultValue("false") boolean cached) {}
