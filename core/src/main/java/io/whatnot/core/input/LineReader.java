package io.whatnot.core.input;

import java.io.BufferedReader;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Reads UTF-8 text one line at a time, and does not close the stream. It adds three things to {@link BufferedReader}: a limit for
 * a line, the line's number in each error, and that a byte order mark is dropped. Users concatenate files, so any line can have one.
 */
public final class LineReader {
    /** The limit for lines that contain a value. JSON escapes a byte by up to six, so an export has at most 1 MiB as text. */
    public static final int VALUE_LINE_BYTES_MAX = 8 << 20;

    /** How much the reader may have read beyond a line. */
    private static final int AHEAD_BYTES = 1 << 16;

    private static final String NOT_UTF_8 = "the text is not UTF-8. Save it as UTF-8, or convert it with iconv";

    private final BufferedReader bytes;
    private final String name;
    private final int lineBytesMax;
    private long number;
    private long readBytes;

    /** Reads a stream whose name only a caller further up knows. Messages begin with the number of the line. */
    public LineReader(InputStream in, int lineBytesMax) {
        this(in, "", lineBytesMax);
    }

    /** Reads a stream, which messages call by the given name. The limit does not count the end of the line. */
    public LineReader(InputStream in, String name, int lineBytesMax) {
        this.name = name;
        this.lineBytesMax = lineBytesMax;
        InputStream limited = new FilterInputStream(in) {
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                int count = super.read(into, offset, length);
                readBytes += count;
                requireShort(readBytes - AHEAD_BYTES);
                return count;
            }
        };
        this.bytes = new BufferedReader(new InputStreamReader(limited, StandardCharsets.ISO_8859_1));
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

    /** The number of the line that was read or refused last. The first line has the number 1. */
    public long number() {
        return number;
    }

    static String withoutByteOrderMark(String text) {
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** Like {@link #next}, but keeps a byte order mark. */
    @Nullable
    String nextAsWritten() throws IOException {
        readBytes = 0;
        String line = bytes.readLine();
        if (line == null) {
            return null;
        }
        requireShort(line.length());
        if (number == 0 && (line.startsWith("\0") || line.startsWith("\0", 1))) { // UTF-16, which would pass as UTF-8
            throw refusal(NOT_UTF_8);
        }
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(StandardCharsets.ISO_8859_1.encode(line))
                    .toString();
            number++;
            return text;
        } catch (CharacterCodingException e) {
            throw refusal(NOT_UTF_8);
        }
    }

    private void requireShort(long lineBytes) {
        if (lineBytes > lineBytesMax) {
            throw refusal("the line is longer than the limit of " + Inputs.size(lineBytesMax)
                    + ". Check that it is the right input, and that it has line ends");
        }
    }

    private IllegalArgumentException refusal(String why) {
        number++;
        return new IllegalArgumentException((name.isEmpty() ? "" : name + ", ") + "line " + number + ": " + why);
    }
}
