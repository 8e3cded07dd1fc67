package io.whatnot.client.internal.peers;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** An elastic instance can't find its own address. The message has the way out. */
public final class UnknownAddressException extends IOException {
    private static final long serialVersionUID = 1L;

    public UnknownAddressException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
