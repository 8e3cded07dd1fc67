package io.whatnot.client.internal.coherence;

import io.whatnot.core.model.CacheKeys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * What the cluster learns of a key. Readers and writers of all versions must agree on it, so it can never change.
 *
 * @param stripe the first byte of the SHA-256 of the key's text in UTF-8
 * @param bits the next four bytes, which tell the keys of a stripe apart
 */
public record KeyHash(int stripe, int bits) {
    public static final int STRIPES = CacheKeys.STRIPES;

    /**
     * A key that processes can't compare. It is in no stripe, and never goes to the cluster: any write drops its entry, and its own
     * write is one of all keys.
     */
    public static final KeyHash UNKNOWN = new KeyHash(STRIPES, 0);

    public static KeyHash of(String text) {
        try {
            ByteBuffer digest =
                    ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
            return new KeyHash(Byte.toUnsignedInt(digest.get()), digest.getInt());
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-256", e);
        }
    }

    /** Its item in a list of {@link CacheKeys}. */
    public long asKey() {
        return as(CacheKeys.Kind.KEY);
    }

    /** The same if it is the hash of a group. */
    public long asGroup() {
        return as(CacheKeys.Kind.GROUP);
    }

    /** The same if it is the hash of the names of a cache's groupings. */
    public long asGrouping() {
        return as(CacheKeys.Kind.GROUPING);
    }

    private long as(CacheKeys.Kind kind) {
        return stripe == STRIPES ? CacheKeys.ALL.get(0) : CacheKeys.item(kind, stripe, bits);
    }
}
