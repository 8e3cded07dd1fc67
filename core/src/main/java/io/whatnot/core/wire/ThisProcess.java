package io.whatnot.core.wire;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A name by which operators can identify this process. */
public final class ThisProcess {
    private static final Path LINUX = Path.of("/proc/sys/kernel/hostname");
    private static final int HOST_CHARACTERS_MAX = 64;

    private ThisProcess() {}

    /** The process id and host, as in {@code 4711@web-1}; only the id if the host is unknown. Does no DNS lookup. */
    public static String name() {
        String host = host().replaceAll("[^A-Za-z0-9._-]", ""); // an environment variable may have invalid characters
        String known = host.substring(0, Math.min(host.length(), HOST_CHARACTERS_MAX));
        return ProcessHandle.current().pid() + (known.isEmpty() ? "" : "@" + known);
    }

    /** The name of this host; empty if it is unknown. Does no DNS lookup. */
    public static String host() {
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
