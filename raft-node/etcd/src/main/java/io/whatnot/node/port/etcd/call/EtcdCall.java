package io.whatnot.node.port.etcd.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.core.engine.keys.KeyCaller;
import java.net.SocketAddress;
import java.util.concurrent.Executor;

/**
 * One call of a client, over any transport. Any thread may call each method, and none blocks or throws. Replies leave in
 * the order of the calls of {@code send}. After the call has ended, in whatever way, all methods do nothing.
 *
 * <p>Each call has one thread, the event loop of its connection. It calls the {@link Listener}, and runs the tasks of
 * {@link #execute}. Replies share flushes without any help from the method.
 */
public interface EtcdCall extends Executor {
    /** The client, and whether it has sent {@code hasleader}. */
    KeyCaller caller();

    /** Where the client connects from. */
    SocketAddress remoteAddress();

    /** Whether the client speaks JSON. Such a client often can't send another request, nor cancel a call. */
    boolean isJson();

    /**
     * Runs a short task on the call's thread, also after the call has ended. An answer that arrives on the apply thread
     * becomes a reply in such a task; sending it from there costs no further change of threads.
     */
    @Override
    void execute(Runnable task);

    /** Sends the only or last reply, and ends the call with success. */
    void reply(Message reply);

    /** The same for a reply that is encoded already. */
    void reply(ByteString encodedReply);

    /**
     * The same for a large reply, whose memory the method accounts for. A client that does not read it loses its
     * connection after some seconds.
     *
     * @param gone runs once, on any thread, when the bytes have left the process or were dropped
     */
    void reply(ByteString encodedReply, Runnable gone);

    void send(Message reply);

    /** Sends a reply that is encoded already. The bytes are not copied before they are written, so they may be a rope. */
    void send(ByteString encodedReply);

    /** Whether the client reads fast enough for another reply. After false, {@link Listener#ready} follows. */
    boolean hasRoom();

    /** Ends the call with success. */
    void finish();

    void fail(EtcdError error);

    /** Delivers no more requests until {@link #resumeRequests}. This takes effect at once on the call's thread. */
    void pauseRequests();

    void resumeRequests();

    /**
     * Receives the requests of one call, on the call's thread. No method may block. If one throws, the call fails with
     * INTERNAL. The transport delivers no request while the client leaves too many replies unread.
     */
    @FunctionalInterface
    interface Listener<Q extends Message> {
        /** A request. A method whose requests don't stream gets exactly one, unless the call is cancelled before. */
        void request(Q request);

        /** The client sends no more requests, but still reads. Only for a method whose requests stream. */
        default void requestsEnded() {}

        /** There is room for replies again. May also come without a reason. */
        default void ready() {}

        /**
         * The call has ended, and not by {@code reply}, {@code finish} or {@code fail}: the client has cancelled or gone,
         * its credentials have expired, or the node stops. Comes at most once, and nothing follows. The call
         * counts against the limits until the method ends it, which it must do once the engine holds nothing of the call.
         */
        default void cancelled() {}
    }
}
