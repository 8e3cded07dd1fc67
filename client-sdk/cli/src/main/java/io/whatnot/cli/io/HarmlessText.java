package io.whatnot.cli.io;

import java.io.PrintWriter;

/**
 * Shows control characters as text, such as {@code \x1B}, instead of sending them to the terminal, which would obey them. Anybody who may write can put
 * them into paths, values and labels.
 */
public final class HarmlessText extends OutputFilter {
    public HarmlessText(PrintWriter out) {
        super(out);
    }

    @Override
    void write(char character) {
        if (Character.isISOControl(character) && character != '\n' && character != '\t') {
            out.printf("\\x%02X", (int) character);
        } else {
            out.write(character);
        }
    }
}
