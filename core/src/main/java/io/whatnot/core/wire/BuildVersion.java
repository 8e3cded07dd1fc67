package io.whatnot.core.wire;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The version of Whatnot. It is in a file of its own, because a jar that an application has merged has the application's manifest. */
public final class BuildVersion {
    public static final String TEXT = read();

    private BuildVersion() {}

    private static String read() {
        try (InputStream file = BuildVersion.class.getResourceAsStream("version.txt")) {
            return file == null ? "unknown" : new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException unreadable) {
            return "unknown";
        }
    }
}
