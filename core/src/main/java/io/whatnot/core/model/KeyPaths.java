package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives each key a path, so that locks, rights and watches apply to keys. No two keys have the same path.
 *
 * <p>A key is split at its slashes. In a section, {@code %}, control characters and invalid UTF-8 are written as {@code
 * %XX}. An empty section is {@code %}, and the sections {@code .} and {@code ..} are escaped. A key without a leading
 * slash is below {@link #UNROOTED}, so a first section {@code ~} is escaped too. The key {@code /service/pg/leader} is
 * its own path, {@code /a/} has the path {@code /a/%}, and {@code jobs/1} has {@code /~/jobs/1}.
 */
@Internal
public final class KeyPaths {
    /** The path above the keys that have no leading slash. Like the root, it has no key itself. */
    public static final AbsolutePath UNROOTED = AbsolutePath.parse("/~");

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private KeyPaths() {}

    /** The path of a key; null if it would be too deep or too long, or have a section that is too long. */
    public static @Nullable AbsolutePath pathOf(Key key) {
        StringBuilder path = new StringBuilder();
        return append(key, path) ? AbsolutePath.parse(path.toString()) : null;
    }

    /** The path that decides about locks and rights for a key: its own, or else the longest valid ancestor. */
    public static AbsolutePath deciding(Key key) {
        StringBuilder path = new StringBuilder();
        append(key, path);
        return path.isEmpty() ? AbsolutePath.ROOT : AbsolutePath.parse(path.toString());
    }

    /** The key that has this path; null if no key has it. */
    public static @Nullable Key keyOf(AbsolutePath path) {
        boolean isRooted = !path.startsWith(UNROOTED);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(path.length());
        for (int i = isRooted ? 0 : 1; i < path.depth(); i++) {
            if (isRooted || i > 1) {
                bytes.write('/');
            }
            bytes.writeBytes(unescape(path.section(i)));
        }
        Key key = Key.wrap(bytes.toByteArray());
        // A key has one spelling only: "/%61" must not be a second path of "/a", with other locks and rights.
        return Objects.equals(path, pathOf(key)) ? key : null;
    }

    /** The deepest path whose subtree has all keys of the range. */
    public static AbsolutePath containing(KeyRange range) {
        if (range.isOneKey()
                || range.isEmpty()
                || range.until().equals(range.from().next())) {
            return deciding(range.from());
        }
        byte[] from = range.from().array();
        if (range.hasNoEnd()) {
            return isAfterRootedKeys(from) ? UNROOTED : AbsolutePath.ROOT;
        }
        byte[] until = range.until().array();
        int common = Arrays.mismatch(from, until);
        boolean endsWithSubtree =
                common < from.length && from[common] == '/' && until.length == common + 1 && until[common] == '/' + 1;
        int slash = endsWithSubtree ? common : common - 1;
        while (slash >= 0 && from[slash] != '/') {
            slash--;
        }
        if (slash >= 0) {
            return slash == 0 ? AbsolutePath.ROOT : deciding(Key.wrap(Arrays.copyOf(from, slash)));
        }
        boolean hasNoRootedKey = isAfterRootedKeys(from) || range.until().compareTo(Key.of("/")) <= 0;
        return hasNoRootedKey ? UNROOTED : AbsolutePath.ROOT;
    }

    /** The bytes that a section stands for. A {@code %} that begins no escape stands for itself. */
    public static byte[] unescape(String section) {
        if (section.equals("%")) {
            return new byte[0];
        }
        byte[] bytes = section.getBytes(StandardCharsets.UTF_8);
        int size = 0;
        for (int i = 0; i < bytes.length; i++) {
            byte next = bytes[i];
            if (next == '%'
                    && i + 2 < bytes.length
                    && HexFormat.isHexDigit(bytes[i + 1])
                    && HexFormat.isHexDigit(bytes[i + 2])) {
                next = (byte) (HexFormat.fromHexDigit(bytes[i + 1]) << 4 | HexFormat.fromHexDigit(bytes[i + 2]));
                i += 2;
            }
            bytes[size++] = next;
        }
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }

    private static boolean isAfterRootedKeys(byte[] key) {
        return key.length > 0 && Byte.toUnsignedInt(key[0]) > '/';
    }

    /** Appends the sections of a key for as long as the path stays valid, and returns whether these were all. */
    private static boolean append(Key key, StringBuilder path) {
        byte[] bytes = key.array();
        if (bytes.length == 0) {
            return false;
        }
        boolean isRooted = bytes[0] == '/';
        path.append(isRooted ? "" : UNROOTED.toString());
        int depth = isRooted ? 0 : 1;
        int pathBytes = path.length();
        for (int begin = isRooted ? 1 : 0; begin <= bytes.length; depth++) {
            int end = begin;
            while (end < bytes.length && bytes[end] != '/' && end - begin <= SubPath.BYTES_MAX) {
                end++;
            }
            int before = path.length();
            int sectionBytes = appendSection(bytes, begin, end, depth == 0, path.append('/'));
            pathBytes += 1 + sectionBytes;
            if (depth == AbsolutePath.DEPTH_MAX
                    || sectionBytes > SubPath.BYTES_MAX
                    || pathBytes > AbsolutePath.BYTES_MAX) {
                path.setLength(before);
                return false;
            }
            begin = end + 1;
        }
        return true;
    }

    /** Appends {@code key[begin, end)} as a section, and returns the section's length in bytes of UTF-8. */
    private static int appendSection(byte[] key, int begin, int end, boolean isFirst, StringBuilder path) {
        int size = end - begin;
        if (size == 0) {
            path.append('%');
            return 1;
        }
        boolean isDots = size <= 2 && key[begin] == '.' && key[end - 1] == '.';
        if (isDots || (isFirst && size == 1 && key[begin] == '~')) {
            return size + escape(key, begin, end, path);
        }
        int plain = begin;
        while (plain < end && key[plain] >= ' ' && key[plain] < 0x7f && key[plain] != '%') {
            path.append((char) key[plain++]);
        }
        return plain == end ? size : size + appendUnusual(key, plain, end, path);
    }

    /** Appends any bytes, and returns by how many bytes the escapes are longer. */
    private static int appendUnusual(byte[] key, int begin, int end, StringBuilder path) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer bytes = ByteBuffer.wrap(key, begin, end - begin);
        CharBuffer chars = CharBuffer.allocate(end - begin);
        int growth = 0;
        while (bytes.hasRemaining()) {
            CoderResult result = decoder.reset().decode(bytes, chars.clear(), true);
            for (chars.flip(); chars.hasRemaining(); ) {
                char next = chars.get();
                if (next == '%' || Character.isISOControl(next)) {
                    byte[] encoded = String.valueOf(next).getBytes(StandardCharsets.UTF_8);
                    growth += escape(encoded, 0, encoded.length, path);
                } else {
                    path.append(next);
                }
            }
            if (result.isError()) {
                growth += escape(key, bytes.position(), bytes.position() + 1, path);
                bytes.get();
            }
        }
        return growth;
    }

    private static int escape(byte[] bytes, int begin, int end, StringBuilder path) {
        for (int i = begin; i < end; i++) {
            path.append('%').append(HEX.toHexDigits(bytes[i]));
        }
        return 2 * (end - begin);
    }
}
