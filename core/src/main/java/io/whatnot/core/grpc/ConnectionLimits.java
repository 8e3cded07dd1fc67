package io.whatnot.core.grpc;

/**
 * What one end of a connection allows the other.
 *
 * @param callsMax the most open calls that the peer may have; a client waits with further ones
 * @param windowBytes how much of a call the peer may send before this end has read it
 * @param headerBytesMax the size of the headers of a call
 * @param pingMillis a peer that is silent for at most this time gets a ping, and then has this time to answer
 * @param idleMillis a connection without calls is closed after this time
 */
public record ConnectionLimits(
        int callsMax, int windowBytes, int headerBytesMax, int messageBytesMax, long pingMillis, long idleMillis) {}
