package io.whatnot.core.engine.watch;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * The hub's thread, as the classes around {@link WatchHub} use it.
 *
 * @param executor runs a task on that thread
 * @param tellAll stores all queued events and sends them to the live watches, at once
 * @param wantTurn asks for a turn, in which the hub does that and then serves the watches that are behind
 * @param hasQueuedEvents whether events wait for the hub
 */
record Turns(Executor executor, Runnable tellAll, Runnable wantTurn, BooleanSupplier hasQueuedEvents) {}
