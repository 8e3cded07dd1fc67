package io.whatnot.node.port.etcd.connection;

import com.google.protobuf.Message;
import io.whatnot.node.port.etcd.call.EtcdCall;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the requests of a stream while its method has paused them, or its client leaves replies unread. The
 * transport reads one request ahead. So only a client that goes on sending is charged for what its transport may buffer.
 */
final class Requests<Q extends Message> {
    private final OpenCall<Q> call;
    private final Connection connection;
    private final CallTransport transport;

    private volatile boolean isPaused;
    private @Nullable Q waiting;
    private long waitingBytes;
    private boolean isEndDue;
    /** Whether a request was delivered without room, and no reply has left since. */
    private boolean isOnCredit;

    Requests(OpenCall<Q> call, Connection connection, CallTransport transport) {
        this.call = call;
        this.connection = connection;
        this.transport = transport;
    }

    void arrived(Q request, int bytes) throws RefusedCall {
        if (mayDeliver()) {
            deliver(request);
            return;
        }
        long held = (long) bytes + CallTransport.WINDOW_BYTES;
        connection.reserve(held);
        waiting = request;
        waitingBytes = held;
    }

    void ended() {
        isEndDue = true;
        deliverWaiting();
    }

    /** For any thread. */
    void pause() {
        isPaused = true;
    }

    /** For any thread. */
    void resume() {
        isPaused = false;
        connection.execute(this::deliverWaiting);
    }

    void deliverWaiting() {
        Q request = waiting;
        if (request != null && mayDeliver()) {
            dropWaiting();
            deliver(request);
        }
        if (isEndDue && waiting == null && call.isOpen()) {
            isEndDue = false;
            call.tell(EtcdCall.Listener::requestsEnded);
        }
    }

    void dropWaiting() {
        connection.release(waitingBytes);
        waitingBytes = 0;
        waiting = null;
    }

    /** The client has read the replies so far. */
    void repliesLeft() {
        isOnCredit = false;
        deliverWaiting();
    }

    /**
     * While other calls use up the room for replies, a client that reads gets one request at a time. Otherwise watchers
     * that don't read would hold up its keep-alives, and its leases would end.
     */
    private boolean mayDeliver() {
        if (!call.isOpen() || isPaused) {
            return false;
        }
        if (call.hasRoom()) {
            return true;
        }
        boolean getsCredit = !isOnCredit && !call.hasUnreadReplies();
        isOnCredit |= getsCredit;
        return getsCredit;
    }

    private void deliver(Q request) {
        call.deliver(request);
        transport.readRequest();
    }
}
