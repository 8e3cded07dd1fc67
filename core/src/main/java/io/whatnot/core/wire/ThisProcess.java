package io.whatnot.core.wire;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** This process, as people find it again. */
public final class ThisProcess {
    private static final Path LINUX = Path.of("/proc/sys/kernel/hostname");
    private static final int HOST_CHARACTERS_MAX = 64;

    private ThisProcess() {}

    /** Its id and its machine, as in {@code 4711@web-1}; the id alone if the machine's name is not known. Asks no name server. */
    public static String name() {
        String host = host().replaceAll("[^A-Za-z0-9._-]", ""); // whatever a variable has, the name must be valid
        String known = host.substring(0, Math.min(host.length(), HOST_CHARACTERS_MAX));
        return ProcessHandle.current().pid() + (known.isEmpty() ? "" : "@" + known);
    }

    private static String host() {
        for (String variable : new String[] {"HOSTNAME", "COMPUTERNAME"}) {
            String value = System.getenv(variable);
            if (value != null && !value.isBlank()) {
                return value.strip();
            }
        }
        try {
            return Files.isReadable(LINUX) ? Files.readString(LINUX).strip() : "";
        } catch (IOException e) {
            return ""; // as on other systems
        }
    }
}
