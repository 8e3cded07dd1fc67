package io.whatnot.core.wire;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.whatnot.core.time.Scheduler;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a dead connection from a slow node, in about a second. Silence alone proves nothing, so a connection is dead
 * only if the node answers on a new connection and stays silent on the old one:
 *
 * <ol>
 *   <li>A message was sent, and nothing has arrived since. The check sends a {@link Probe}. A busy node answers it.
 *   <li>The probe gets no answer. The check opens a spare connection and probes that. A paused node answers on neither
 *       connection, and its calls stay open. Each later spare looks up the node's name again.
 *   <li>The spare answers, and the old connection stays silent a little longer. The spare replaces it.
 * </ol>
 *
 * <p>Anything that arrives on the old connection ends the check. An idle connection costs nothing. All steps run on the
 * scheduler.
 *
 * <p>The keep-alive of gRPC waits at least 10 s, which is a session's whole ttl. A shorter time-out alone would cut the
 * connections and snapshot transfers of a node that is only slow or paused.
 *
 * <p>While a node is silent, each connection has one spare, which is renewed after 1, 2 and then every 4 s. A node that has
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

    /** For so long after a late answer, a node counts as slow. */
    private static final long SLOW_MILLIS = 10_000;

    private static final long NO_SILENCE = Long.MIN_VALUE;

    private final ManagedChannel channel;
    private final Scheduler scheduler;
    private final Supplier<ManagedChannel> openSpare;
    private final Consumer<ManagedChannel> replaceBy;
    /** When the first message since the last arrival was sent, in nanoseconds. Each step ends if this has changed. */
    private final AtomicLong silence = new AtomicLong(NO_SILENCE);
    /** All messages share one timer: nearly all are answered at once, and a timer each would wake a thread each. */
    private final AtomicBoolean timerIsSet = new AtomicBoolean();

    private volatile long lateMillis;
    private volatile long lateAtNanos;

    /** @param replaceBy gets the spare if the connection is dead */
    SilenceCheck(
            ManagedChannel channel,
            Scheduler scheduler,
            Supplier<ManagedChannel> openSpare,
            Consumer<ManagedChannel> replaceBy) {
        this.channel = channel;
        this.scheduler = scheduler;
        this.openSpare = openSpare;
        this.replaceBy = replaceBy;
    }

    /** Wraps a call of the checked channel, so that the check sees its messages. */
    <Q, P> ClientCall<Q, P> observed(ClientCall<Q, P> call) {
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<P> listener, Metadata headers) {
                Listener<P> observing = new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onMessage(P message) {
                        silence.set(NO_SILENCE);
                        super.onMessage(message);
                    }
                };
                super.start(observing, headers);
            }

            @Override
            public void sendMessage(Q message) {
                expectAnswer(0);
                super.sendMessage(message);
            }
        };
    }

    /** Starts the check without the wait for silence, unless it is under way. */
    void suspect() {
        expectAnswer(QUIET_MILLIS);
    }

    private void expectAnswer(long waitedMillis) {
        if (silence.get() == NO_SILENCE) {
            long begun = scheduler.nanoTime() - TimeUnit.MILLISECONDS.toNanos(waitedMillis);
            if (silence.compareAndSet(NO_SILENCE, begun)) {
                lookIn(QUIET_MILLIS - waitedMillis);
            }
        }
    }

    private void lookIn(long millis) {
        if (timerIsSet.compareAndSet(false, true)) {
            scheduler.schedule(millis, this::look);
        }
    }

    private void look() {
        long seen = silence.get();
        boolean isLong = seen != NO_SILENCE && millisSince(seen) >= QUIET_MILLIS;
        timerIsSet.set(false);
        if (isLong) {
            probe(seen);
        }
        long now = silence.get();
        if (now != NO_SILENCE && !(isLong && now == seen)) {
            lookIn(Math.max(0, QUIET_MILLIS - millisSince(now)));
        }
    }

    private void probe(long suspected) {
        long sentNanos = scheduler.nanoTime();
        // A failure ends the silence too: gRPC has then failed the calls, and the next call connects again.
        Probe.send(channel, CallOptions.DEFAULT, outcome -> {
            if (outcome == Probe.Outcome.ANSWERED && millisSince(sentNanos) >= ANSWER_MILLIS) {
                lateMillis = millisSince(sentNanos);
                lateAtNanos = scheduler.nanoTime();
            }
            silence.compareAndSet(suspected, NO_SILENCE);
        });
        long millis = channel.getState(false) == ConnectivityState.READY ? ANSWER_MILLIS : HANDSHAKE_MILLIS;
        if (millisSince(lateAtNanos) < SLOW_MILLIS) {
            millis = Math.max(millis, Math.min(2 * lateMillis, NodeChannel.ATTEMPT_MILLIS_MAX));
        }
        scheduler.schedule(millis, () -> trySpare(suspected, NodeChannel.ATTEMPT_MILLIS_MIN));
    }

    private void trySpare(long suspected, long attemptMillis) {
        if (silence.get() != suspected) {
            return;
        }
        long startNanos = scheduler.nanoTime();
        AtomicBoolean decided = new AtomicBoolean();
        ManagedChannel spare = openSpare.get();
        scheduler.schedule(attemptMillis, () -> {
            if (decided.compareAndSet(false, true)) {
                spare.shutdownNow();
                trySpare(suspected, Math.min(2 * attemptMillis, NodeChannel.ATTEMPT_MILLIS_MAX));
            }
        });
        Probe.send(spare, CallOptions.DEFAULT, outcome -> {
            if (outcome == Probe.Outcome.ANSWERED && decided.compareAndSet(false, true)) {
                // If the spare was slow, the node is slow or has just resumed. The old connection gets more time.
                long millis = Math.clamp(millisSince(startNanos), ANSWER_MILLIS, SLOW_ANSWER_MILLIS);
                scheduler.schedule(millis, () -> decide(suspected, spare));
            }
        });
    }

    private void decide(long suspected, ManagedChannel spare) {
        if (silence.get() == suspected) {
            LOG.info("replacing a connection to {}: it is silent, and a new connection works", channel.authority());
            replaceBy.accept(spare);
        } else {
            spare.shutdownNow();
        }
    }

    private long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime() - nanos);
    }
}
