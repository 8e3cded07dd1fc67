package io.whatnot.client;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Value;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * A fingerprint of elements, computed from their paths, versions and values. Two listings with the same digest have the same
 * content, except with a probability of 1 in 2<sup>64</sup>. It detects errors, but not attacks.
 *
 * <p>It is the sum, modulo 2<sup>64</sup>, of a number for each element with a value. This number is the first 8 bytes of the
 * SHA-256 of: the path in UTF-8, a zero byte, the version as 8 bytes, the content type in UTF-8, a zero byte, the value. So an
 * element can be added or removed without reading the others. Elements without a value are ignored.
 *
 * @param sum the sum
 */
public record SubtreeDigest(long sum) {
    /** The digest of no elements. */
    public static final SubtreeDigest EMPTY = new SubtreeDigest(0);

    /** The digest of a listing, such as that of {@link Namespace#subtree}. */
    public static SubtreeDigest of(Iterable<ElementView> elements) {
        SubtreeDigest digest = EMPTY;
        for (ElementView element : elements) {
            digest = digest.plus(of(element.path(), element.version(), element.value()));
        }
        return digest;
    }

    /** The digest of a single element. */
    public static SubtreeDigest of(AbsolutePath path, long version, Value value) {
        if (value.equals(Value.NONE)) {
            return EMPTY;
        }
        MessageDigest hash = sha256();
        hash.update(path.toString().getBytes(StandardCharsets.UTF_8));
        hash.update((byte) 0);
        hash.update(ByteBuffer.allocate(Long.BYTES).putLong(0, version));
        hash.update(value.contentType().getBytes(StandardCharsets.UTF_8));
        hash.update((byte) 0);
        hash.update(value.buffer());
        return new SubtreeDigest(ByteBuffer.wrap(hash.digest()).getLong());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform has SHA-256", e);
        }
    }

    /** The digest of the elements of both digests. */
    public SubtreeDigest plus(SubtreeDigest others) {
        return new SubtreeDigest(sum + others.sum);
    }

    /** The digest without these elements. */
    public SubtreeDigest minus(SubtreeDigest some) {
        return new SubtreeDigest(sum - some.sum);
    }

    /** 16 hexadecimal digits. */
    @Override
    public String toString() {
        return String.format("%016x", sum);
    }
}
