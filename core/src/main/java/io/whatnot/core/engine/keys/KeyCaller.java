package io.whatnot.core.engine.keys;

import io.whatnot.core.wire.Peer;

/**
 * The client behind a call.
 *
 * @param connection identifies its connection on this node; the leader takes the commands of connections in turns
 * @param needsLeader whether the call fails at once while this node knows no leader, instead of waiting for one
 */
public record KeyCaller(Peer peer, long connection, boolean needsLeader) {}
