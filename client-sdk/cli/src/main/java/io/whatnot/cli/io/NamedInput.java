package io.whatnot.cli.io;

import io.whatnot.core.input.Inputs;
import java.nio.file.Path;
import java.util.Optional;

/** Adds the name of the input to the errors of the SDK, which gets only a stream or a copy. */
public final class NamedInput {
    private NamedInput() {}

    /** The failure to throw for a wrong line of a file, or else of standard input. */
    public static IllegalArgumentException refusal(Optional<Path> file, IllegalArgumentException wrongLine) {
        String name = file.map(Path::toString).orElse(Inputs.STANDARD_INPUT);
        return new IllegalArgumentException(wrongLine.getMessage() + " (in " + name + ")", wrongLine);
    }
}
