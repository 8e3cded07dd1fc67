package io.whatnot.cli.io;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;

/** Keeps output until it is complete: a little in memory, and more in a private temporary file. */
public final class Spool implements AutoCloseable {
    private static final int CHARACTERS_IN_MEMORY = 1 << 20;

    /** The end of the text. The file has what comes before it. */
    private final StringBuilder tail = new StringBuilder();

    private @Nullable FileChannel file;

    /** Appends text. Throws an {@link UncheckedIOException} if the file can't be written. */
    public void add(String text) {
        tail.append(text);
        if (tail.length() < CHARACTERS_IN_MEMORY) {
            return;
        }
        try {
            if (file == null) { // on Unix it loses its name at once, so not even SIGKILL leaves it behind
                file = FileChannel.open(Files.createTempFile("whatnot-", ".listing"), READ, WRITE, DELETE_ON_CLOSE);
            }
            ByteBuffer bytes = ByteBuffer.wrap(tail.toString().getBytes(UTF_8));
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
            tail.setLength(0);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "a long listing needs a temporary file, which can't be written: " + e.getMessage()
                            + ". Name another folder with WHATNOT_CLI_OPTS=-Djava.io.tmpdir=FOLDER",
                    e);
        }
    }

    public void clear() throws IOException {
        tail.setLength(0);
        if (file != null) {
            file.truncate(0);
        }
    }

    /** Prints the text. Stops early if the output is closed, as by "head". */
    public void printTo(PrintWriter out) throws IOException {
        if (file != null) {
            Reader text = Channels.newReader(file.position(0), UTF_8);
            char[] chunk = new char[1 << 16];
            for (int read = text.read(chunk); read >= 0 && !out.checkError(); read = text.read(chunk)) {
                out.write(chunk, 0, read);
            }
        }
        out.append(tail);
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
