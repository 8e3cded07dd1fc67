package io.whatnot.node.access;

import io.whatnot.core.model.TokenKey;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.access.Access.Account;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The tokens that nodes issue for passwords: {@code wt1.CLAIMS.SIGNATURE}. The claims are the revision at which the
 * password was set, the expiry time by the nodes' clocks, and the user name. The signature is the HMAC-SHA-256 of the
 * claims, with a key from the replicated state. So every node accepts a token, no node stores tokens, and a new
 * password invalidates them.
 */
final class ClusterTokens {
    /** The prefix of every token. No JSON Web Token starts with it. */
    static final String PREFIX = "wt1.";
    /** How long a token is valid. */
    static final long VALID_MILLIS = 3_600_000;

    private static final String ALGORITHM = "HmacSHA256";

    private ClusterTokens() {}

    static String issue(Access access, Account account, long nowMillis) {
        String claims = account.since() + ":" + (nowMillis + VALID_MILLIS) + ":"
                + account.user().name();
        String body = PREFIX + encode(claims.getBytes(StandardCharsets.UTF_8));
        return body + "." + encode(signature(access.tokenKey(), body));
    }

    /**
     * Verifies a token and returns its user.
     *
     * @param revision the revision of the state that {@code access} belongs to
     * @throws TokenException if the token is invalid, has expired, or is newer than that state
     */
    static Identity check(Access access, long revision, String token, long nowMillis) throws TokenException {
        int end = token.lastIndexOf('.');
        if (end < PREFIX.length()
                || !MessageDigest.isEqual(
                        decode(token.substring(end + 1)), signature(access.tokenKey(), token.substring(0, end)))) {
            throw new TokenException(
                    "the token was issued by another cluster, or before this cluster lost its memory; log in again");
        }
        String[] claims =
                new String(decode(token.substring(PREFIX.length(), end)), StandardCharsets.UTF_8).split(":", 3);
        long until = Long.parseLong(claims[1]);
        if (nowMillis >= until) {
            throw new TokenException("the token has expired; log in again");
        }
        long since = Long.parseLong(claims[0]);
        if (since > revision) {
            throw TokenException.nodeIsBehind();
        }
        Account account = access.account(claims[2]);
        if (account == null || account.since() != since) {
            throw new TokenException("the user " + claims[2]
                    + " was removed, or got a new password after the token was issued; log in again");
        }
        return new Identity(claims[2], until - nowMillis, account.since());
    }

    private static byte[] signature(TokenKey key, String body) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key.bytes(), ALGORITHM));
            return mac.doFinal(body.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static byte[] decode(String text) throws TokenException {
        try {
            return Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new TokenException("the token is damaged; log in again");
        }
    }
}
