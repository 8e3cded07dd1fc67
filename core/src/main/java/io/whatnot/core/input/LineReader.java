package io.whatnot.core.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads UTF-8 text of any length, one line at a time. A line ends with LF, CRLF or CR. A byte order mark is dropped at
 * the start of any line, because users concatenate files. Bytes that are not UTF-8 are refused, never replaced.
 *
 * <p>The reader returns a line as soon as its end arrives, so it can follow a pipe. It does not close the stream.
 */
public final class LineReader {
    /** The limit for lines that contain a value. JSON escapes a byte by up to six, so an export has at most 1 MiB as text. */
    public static final int VALUE_LINE_BYTES_MAX = 8 << 20;

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final InputStream in;
    private final String name;
    private final int lineBytesMax;
    private final CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();

    private final byte[] buffer = new byte[1 << 13];
    private int position;
    private int limit;
    private boolean isAfterCarriageReturn;

    private byte[] line = new byte[256];
    private int length;
    private long number;

    /** Reads a stream whose name only a caller further up knows. Messages begin with the number of the line. */
    public LineReader(InputStream in, int lineBytesMax) {
        this(in, "", lineBytesMax);
    }

    /** Reads a stream, which messages call by the given name. The limit does not count the end of the line. */
    public LineReader(InputStream in, String name, int lineBytesMax) {
        this.in = in;
        this.name = name;
        this.lineBytesMax = lineBytesMax;
    }

    /**
     * The next line without its end; null at the end of the input.
     *
     * @throws IllegalArgumentException if the line is longer than the limit, or is not UTF-8
     */
    public @Nullable String next() throws IOException {
        String text = nextAsWritten();
        return text == null ? null : withoutByteOrderMark(text);
    }

    /** Like {@link #next}, but skips lines that are empty or blank. */
    public @Nullable String nextNonBlank() throws IOException {
        String text = next();
        while (text != null && text.isBlank()) {
            text = next();
        }
        return text;
    }

    /** The number of the line that was read last. The first line has the number 1. */
    public long number() {
        return number;
    }

    static String withoutByteOrderMark(String text) {
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }

    /** Like {@link #next}, but keeps a byte order mark. */
    @Nullable
    String nextAsWritten() throws IOException {
        if (isAfterCarriageReturn && hasInput() && buffer[position] == '\n') {
            position++;
        }
        isAfterCarriageReturn = false;
        if (!hasInput()) {
            return null;
        }
        number++;
        length = 0;
        do {
            int start = position;
            while (position < limit && buffer[position] != '\n' && buffer[position] != '\r') {
                position++;
            }
            append(start, position - start);
            if (position < limit) {
                isAfterCarriageReturn = buffer[position++] == '\r';
                break;
            }
        } while (hasInput());
        return decode();
    }

    private boolean hasInput() throws IOException {
        if (position == limit) {
            position = 0;
            limit = in.read(buffer); // stays -1 at the end: a terminal would wait for more input if asked again
        }
        return position < limit;
    }

    private void append(int start, int count) {
        if (count > lineBytesMax - length) {
            throw refusal("the line is longer than the limit of " + Inputs.size(lineBytesMax)
                    + ". Check that it is the right input, and that it has line ends");
        }
        if (length + count > line.length) {
            line = Arrays.copyOf(line, (int) Math.min(lineBytesMax, 2L * (length + count)));
        }
        System.arraycopy(buffer, start, line, length, count);
        length += count;
    }

    private String decode() {
        if (number == 1 && looksLikeUtf16()) {
            throw refusal("the text is UTF-16, but must be UTF-8. Save it as UTF-8, or convert it with"
                    + " iconv -f UTF-16 -t UTF-8");
        }
        ByteBuffer bytes = ByteBuffer.wrap(line, 0, length);
        try {
            return decoder.decode(bytes).toString();
        } catch (CharacterCodingException e) {
            throw refusal(String.format(
                    "the text is not UTF-8 (byte 0x%02X at position %s). Save it as UTF-8, or convert it, for example"
                            + " with iconv -f WINDOWS-1252 -t UTF-8",
                    line[bytes.position()], bytes.position() + 1));
        }
    }

    /** Without a byte order mark, ASCII in UTF-16 is valid UTF-8 in which every second byte is zero. */
    private boolean looksLikeUtf16() {
        if (length < 2) {
            return length == 1 && line[0] == 0;
        }
        int first = (line[0] & 0xFF) << 8 | (line[1] & 0xFF);
        return first == 0xFFFE || first == 0xFEFF || (line[0] == 0) != (line[1] == 0);
    }

    private IllegalArgumentException refusal(String why) {
        return new IllegalArgumentException((name.isEmpty() ? "" : name + ", ") + "line " + number + ": " + why);
    }
}
