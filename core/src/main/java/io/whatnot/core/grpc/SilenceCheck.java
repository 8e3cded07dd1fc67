package io.whatnot.core.grpc;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a dead connection from a slow server, in about a second. Silence alone proves nothing, so a connection is dead
 * only if the server answers on a new connection and stays silent on the old one:
 *
 * <ol>
 *   <li>A message was sent, and nothing has arrived since. The check sends a {@linkplain GrpcChannel#probe probe}. A busy server answers it.
 *   <li>The probe gets no answer. The check opens a spare connection and probes that. A paused server answers on neither
 *       connection, and its calls stay open. Each later spare looks up the server's name again.
 *   <li>The spare answers, and the old connection stays silent a little longer. The spare replaces it.
 * </ol>
 *
 * <p>Anything that arrives on the old connection ends the check. An idle connection costs nothing.
 *
 * <p>{@link KeepAlive} takes many seconds. A shorter time-out alone would cut the connections and transfers of a
 * server that is only slow or paused.
 *
 * <p>While a server is silent, each connection has one spare, which is renewed after 1, 2 and then every 4 s. A server that has
 * lately answered a probe late gets twice that time before the first spare, because handshakes would slow it further.
 */
final class SilenceCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SilenceCheck.class);

    /** The silence before the probe. */
    static final long QUIET_MILLIS = 400;

    /** The time that the old connection gets after the probe, and again after the spare has answered. */
    static final long ANSWER_MILLIS = 300;

    /** The longest time that the old connection gets after a slow spare has answered. */
    static final long SLOW_ANSWER_MILLIS = 1_000;

    /** The time after the probe while the connection is not established. A first TLS handshake is slow. */
    static final long HANDSHAKE_MILLIS = 2_000;

    /** For so long after a late answer, a server counts as slow. */
    private static final long SLOW_MILLIS = 10_000;

    private static final long NO_SILENCE = Long.MIN_VALUE;

    private final GrpcChannel channel;
    private final Connection connection;

    /** When the first message since the last arrival was sent, in nanoseconds. Each step ends if this has changed. */
    private long silence = NO_SILENCE;

    /** All messages share one timer, because nearly all are answered at once. */
    private boolean isTimerSet;

    private long lateMillis;
    private long lateAtNanos;

    SilenceCheck(GrpcChannel channel, Connection connection) {
        this.channel = channel;
        this.connection = connection;
    }

    void arrived() {
        silence = NO_SILENCE;
    }

    void expectAnswer() {
        expectAnswer(0);
    }

    /** Starts the check without the wait for silence, unless it is under way. */
    void suspect() {
        expectAnswer(QUIET_MILLIS);
    }

    private void expectAnswer(long waitedMillis) {
        if (silence == NO_SILENCE) {
            silence = channel.nanoTime() - TimeUnit.MILLISECONDS.toNanos(waitedMillis);
            lookIn(QUIET_MILLIS - waitedMillis);
        }
    }

    private void lookIn(long millis) {
        if (!isTimerSet) {
            channel.schedule(millis, this::look);
            isTimerSet = true;
        }
    }

    private void look() {
        isTimerSet = false;
        if (silence != NO_SILENCE) {
            long leftMillis = QUIET_MILLIS - channel.millisSince(silence);
            if (leftMillis > 0) {
                lookIn(leftMillis);
            } else {
                probe(silence);
            }
        }
    }

    private void probe(long suspected) {
        long sentNanos = channel.nanoTime();
        // A failure ends the silence too: the calls have then failed, and the next one connects again.
        channel.probe(connection, 0, code -> {
            if (code == Code.UNIMPLEMENTED && channel.millisSince(sentNanos) >= ANSWER_MILLIS) {
                lateMillis = channel.millisSince(sentNanos);
                lateAtNanos = channel.nanoTime();
            }
            if (silence == suspected) {
                silence = NO_SILENCE;
            }
        });
        long millis = connection.state() == Connection.State.READY ? ANSWER_MILLIS : HANDSHAKE_MILLIS;
        if (channel.millisSince(lateAtNanos) < SLOW_MILLIS) {
            millis = Math.max(millis, Math.min(2 * lateMillis, GrpcChannel.ATTEMPT_MILLIS_MAX));
        }
        channel.schedule(millis, () -> trySpare(suspected, GrpcChannel.ATTEMPT_MILLIS_MIN));
    }

    private void trySpare(long suspected, long attemptMillis) {
        if (silence != suspected) {
            return;
        }
        long startNanos = channel.nanoTime();
        AtomicBoolean isDecided = new AtomicBoolean();
        Connection spare = channel.open();
        channel.schedule(attemptMillis, () -> {
            if (!isDecided.getAndSet(true)) {
                spare.close(GrpcChannel.CLOSED);
                trySpare(suspected, Math.min(2 * attemptMillis, GrpcChannel.ATTEMPT_MILLIS_MAX));
            }
        });
        channel.probe(spare, 0, code -> {
            if (code == Code.UNIMPLEMENTED && !isDecided.getAndSet(true)) {
                // If the spare was slow, the server is slow or has just resumed. The old connection gets more time.
                long millis = Math.clamp(channel.millisSince(startNanos), ANSWER_MILLIS, SLOW_ANSWER_MILLIS);
                channel.schedule(millis, () -> decide(suspected, spare));
            }
        });
    }

    private void decide(long suspected, Connection spare) {
        if (silence == suspected) {
            LOG.info("replacing a connection to {}: it is silent, and a new connection works", channel);
            channel.replaceDead(connection, spare);
        } else {
            spare.close(GrpcChannel.CLOSED);
        }
    }
}
