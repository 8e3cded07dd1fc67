package io.whatnot.samples.recipes;

import io.whatnot.client.ClusterSemaphore;
import io.whatnot.client.Namespace;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/**
 * Lets all processes together make at most three calls to the payment service at a time.
 *
 * <p>If this process loses its connection, others can get its permits after 10 s. To be interrupted before that, use {@code
 * pool("/payments").claim(1).call(...)}. Not every HTTP client reacts to an interrupt, so give the call a time-out below 10 s.
 */
public final class PaymentGate {
    private final ClusterSemaphore calls;

    public PaymentGate(Namespace namespace) {
        calls = namespace.semaphore("/payments", 3);
    }

    public <T> T pass(Callable<T> call) throws Exception {
        if (!calls.tryAcquire(1, Duration.ofSeconds(10))) {
            throw new TimeoutException("the payment service is busy");
        }
        try {
            return call.call();
        } finally {
            calls.release();
        }
    }
}
