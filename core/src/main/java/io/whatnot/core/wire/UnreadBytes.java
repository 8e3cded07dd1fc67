package io.whatnot.core.wire;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits the total unread bytes of all clients. Each client has its own limit, but there may be thousands of clients.
 * When the total is too large, the client with the most unread bytes is disconnected. Redis calls this client eviction.
 */
public final class UnreadBytes {
    /** Clients with fewer unread bytes than this are not counted. */
    private static final long COUNTED_FROM = 32 << 10;

    /** A client that may have unread data. */
    public interface Client {
        /** The approximate number of bytes that the client has not read. */
        long unreadBytes();

        /** Closes the client's connection and frees the memory. A second call does nothing. */
        void cutOff(StreamFailure why);
    }

    private final long max;
    private final Set<Client> counted = ConcurrentHashMap.newKeySet();

    /** Creates a tracker that allows {@code max} unread bytes in total. */
    public UnreadBytes(long max) {
        this.max = max;
    }

    /** Must be called after every send to a client. It is cheap for a client that keeps up. */
    public void sentTo(Client client) {
        if (client.unreadBytes() < COUNTED_FROM) {
            return;
        }
        counted.add(client);
        long sum = 0;
        long most = 0;
        Client slowest = client;
        for (Client each : List.copyOf(counted)) {
            long bytes = each.unreadBytes();
            if (bytes < COUNTED_FROM) {
                forget(each);
                if (each.unreadBytes() >= COUNTED_FROM) { // another thread has sent more data meanwhile
                    counted.add(each);
                }
            }
            sum += bytes;
            if (bytes > most) {
                most = bytes;
                slowest = each;
            }
        }
        if (sum > max) {
            slowest.cutOff(new StreamFailure(
                    StreamFailure.Kind.TOO_SLOW,
                    "clients have left " + sum + " bytes unread, and this one has left the most: " + most));
        }
    }

    /** Stops tracking a client. */
    public void forget(Client client) {
        counted.remove(client);
    }
}
