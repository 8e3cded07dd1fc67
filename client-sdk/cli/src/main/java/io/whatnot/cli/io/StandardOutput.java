package io.whatnot.cli.io;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.util.Optional;

/** The standard output of this process. Unlike {@link System#out} it says when it can't be written, and why. */
public final class StandardOutput extends FileOutputStream {
    private volatile Optional<IOException> problem = Optional.empty();

    public StandardOutput() {
        super(FileDescriptor.out);
    }

    /** Why something that was written is lost, if anything is. */
    public Optional<IOException> problem() {
        return problem;
    }

    @Override
    public void write(int oneByte) throws IOException {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        write(bytes, 0, bytes.length);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            super.write(bytes, offset, length);
        } catch (IOException e) {
            problem = Optional.of(e);
            throw e;
        }
    }
}
