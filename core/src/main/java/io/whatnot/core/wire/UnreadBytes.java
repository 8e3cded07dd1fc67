package io.whatnot.core.wire;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits what all clients together have not read. Each client has a limit of its own, but there may be thousands of clients. When the sum is too large, the
 * client that has left the most unread is cut off. Redis calls this client eviction.
 */
public final class UnreadBytes {
    /** What a client has not read is counted from this size on. */
    private static final long COUNTED_FROM = 32 << 10;

    /** Somebody who is sent more than he may have read. */
    public interface Client {
        /** About how many bytes he has not read. */
        long unreadBytes();

        /** Ends his connection, and frees the memory. A second call does nothing. */
        void cutOff(StreamFailure why);
    }

    private final long max;
    private final Set<Client> counted = ConcurrentHashMap.newKeySet();

    /** Nobody has anything unread. */
    public UnreadBytes(long max) {
        this.max = max;
    }

    /** To be called whenever a client was sent something. It costs nothing for a client who reads. */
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
                if (each.unreadBytes() >= COUNTED_FROM) { // he was sent something meanwhile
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

    /** The client is gone. */
    public void forget(Client client) {
        counted.remove(client);
    }
}
