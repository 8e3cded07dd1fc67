package io.whatnot.client.internal.lease.jdk;

import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;

/** The shared and the exclusive lock of one path. */
public record LeaseReadWriteLock(Lock readLock, Lock writeLock) implements ReadWriteLock {}
