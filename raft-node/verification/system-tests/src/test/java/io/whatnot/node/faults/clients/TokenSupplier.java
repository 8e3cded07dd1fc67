package io.whatnot.node.faults.clients;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.function.Supplier;

/** The application's supplier of tokens in a client process, which a fault can spoil. */
public final class TokenSupplier implements Supplier<String> {
    /** A refusal may reach its caller this long after the tokens are valid again: the time-out of a request. */
    private static final Duration AFTERMATH = Duration.ofSeconds(15);

    /** What the supplier does when the SDK calls it. */
    public enum Supply {
        VALID,
        /** Blocks until the supply changes. */
        BLOCKS,
        THROWS,
        EXPIRED
    }

    private Supply supply = Supply.VALID;
    private long excusedUntilNanos = System.nanoTime();

    synchronized void supply(Supply next) {
        supply = next;
        excusedUntilNanos = System.nanoTime() + AFTERMATH.toNanos();
        notifyAll();
    }

    /** Whether a request may fail with UNAUTHENTICATED now. */
    synchronized boolean wereBadLately() {
        return supply != Supply.VALID || System.nanoTime() - excusedUntilNanos < 0;
    }

    @Override
    public synchronized String get() {
        try {
            while (supply == Supply.BLOCKS) {
                wait();
            }
            if (supply == Supply.THROWS) {
                throw new IOException("the issuer does not answer");
            }
            return Files.readString(
                    Certificates.folder().resolve(supply == Supply.VALID ? TokenIssuer.VALID : TokenIssuer.EXPIRED));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a token", e);
        }
    }
}
