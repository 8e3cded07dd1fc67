package io.whatnot.cli.io;

import java.io.PrintWriter;
import java.util.Map;

/** Makes an object of each line, {@code {"message":"..."}}: for commands that only say what they have done. */
public final class JsonLines extends OutputFilter {
    private final StringBuilder line = new StringBuilder();

    public JsonLines(PrintWriter out) {
        super(out);
    }

    @Override
    void write(char character) {
        if (character == '\n') {
            out.println(Json.of(Map.of("message", line.toString())));
            line.setLength(0);
        } else {
            line.append(character);
        }
    }
}
