package io.whatnot.cli.io;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;

/** Changes text on its way to the output. */
abstract class OutputFilter extends Writer {
    final PrintWriter out;

    OutputFilter(PrintWriter out) {
        this.out = out;
    }

    /** The next character of the text. */
    abstract void write(char character);

    @Override
    public final void write(char[] text, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            write(text[i]);
        }
    }

    @Override
    public final void flush() throws IOException {
        if (out.checkError()) { // which flushes, too
            throw new IOException("the output was closed");
        }
    }

    @Override
    public final void close() throws IOException {
        flush();
    }
}
