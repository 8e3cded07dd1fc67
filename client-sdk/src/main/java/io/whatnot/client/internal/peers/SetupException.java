package io.whatnot.client.internal.peers;

import java.io.IOException;

/** A failure that lasts until somebody corrects the deployment, such as a missing role. */
final class SetupException extends IOException {
    private static final long serialVersionUID = 1;

    SetupException(String message) {
        super(message);
    }

    SetupException(String message, Throwable cause) {
        super(message, cause);
    }
}
