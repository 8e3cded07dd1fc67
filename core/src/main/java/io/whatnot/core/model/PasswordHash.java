package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * A one-way password hash and its parameters: PBKDF2 with HMAC-SHA-512 (RFC 8018). The number of rounds follows the
 * OWASP recommendation. Each guess costs an attacker a few tenths of a second.
 *
 * @param text {@code pbkdf2-sha512:ROUNDS:SALT:HASH}, the last two in Base64
 */
@Internal
public record PasswordHash(String text) {
    /** The longest password, in characters. */
    public static final int PASSWORD_MAX = 256;

    private static final int ROUNDS = 210_000;
    private static final int ROUNDS_MAX = 1_000_000;
    private static final int SALT_BYTES = 16;
    private static final int HASH_BYTES = 32;
    private static final Pattern FORM =
            Pattern.compile("pbkdf2-sha512:([1-9][0-9]{0,7}):([A-Za-z0-9+/]{22}==):([A-Za-z0-9+/]{43}=)");

    public PasswordHash {
        Matcher form = FORM.matcher(text);
        if (!form.matches() || Integer.parseInt(form.group(1)) > ROUNDS_MAX) {
            throw new IllegalArgumentException("the hash of the password is not of the form"
                    + " pbkdf2-sha512:ROUNDS:SALT:HASH, with at most " + ROUNDS_MAX + " rounds");
        }
    }

    /**
     * The hash of a new password, with a random salt. Takes some tenths of a second.
     *
     * @throws IllegalArgumentException if the password is empty or too long
     */
    public static PasswordHash of(char[] password) {
        return of(password, ROUNDS);
    }

    /** A hash of no known password. It costs nothing to create, but {@link #matches} takes as long as with a real hash. */
    public static PasswordHash dummy() {
        return encode(ROUNDS, new byte[SALT_BYTES], new byte[HASH_BYTES]);
    }

    /** Hashes with the given number of rounds, for tests that create many hashes. */
    static PasswordHash of(char[] password, int rounds) {
        Rules.between("length of the password", password.length, 1, PASSWORD_MAX);
        byte[] salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        return encode(rounds, salt, hash(password, salt, rounds));
    }

    private static PasswordHash encode(int rounds, byte[] salt, byte[] hash) {
        Base64.Encoder base64 = Base64.getEncoder();
        return new PasswordHash(
                "pbkdf2-sha512:" + rounds + ":" + base64.encodeToString(salt) + ":" + base64.encodeToString(hash));
    }

    /** Whether the password matches. Takes the same time for a wrong password as for the right one. */
    public boolean matches(char[] password) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new AssertionError("checked when it was made");
        }
        Base64.Decoder base64 = Base64.getDecoder();
        byte[] hash = hash(password, base64.decode(form.group(2)), Integer.parseInt(form.group(1)));
        return MessageDigest.isEqual(hash, base64.decode(form.group(3)));
    }

    private static byte[] hash(char[] password, byte[] salt, int rounds) {
        PBEKeySpec spec = new PBEKeySpec(password, salt, rounds, HASH_BYTES * 8);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no PBKDF2WithHmacSHA512, which password hashing needs", e);
        } finally {
            spec.clearPassword();
        }
    }

    /** Hides the hash, because an attacker could use it to guess passwords. */
    @Override
    public String toString() {
        return "***";
    }
}
