package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.security.SecureRandom;
import java.util.Base64;

/**
 * The key that nodes use to sign their tokens. Never printed.
 *
 * @param base64 32 random bytes in Base64
 */
@Internal
public record TokenKey(String base64) {
    private static final int BYTES = 32;

    public TokenKey {
        if (Base64.getDecoder().decode(base64).length != BYTES) {
            throw new IllegalArgumentException("the key for tokens does not have " + BYTES + " bytes");
        }
    }

    /** Generates a random key. */
    public static TokenKey random() {
        byte[] key = new byte[BYTES];
        new SecureRandom().nextBytes(key);
        return new TokenKey(Base64.getEncoder().encodeToString(key));
    }

    /** The key itself. */
    public byte[] bytes() {
        return Base64.getDecoder().decode(base64);
    }

    @Override
    public String toString() {
        return "***";
    }
}
