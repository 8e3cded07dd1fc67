package io.whatnot.core.wire;

import java.util.Map;

/** In the jar whatnot-all, the libraries are Whatnot's alone. Its build renames their packages, also at the start of strings. */
public final class Relocation {
    private Relocation() {}

    /** Whether this class is from that jar. */
    public static boolean isActive() {
        return "io.netty".startsWith("shaded.whatnot.");
    }

    /** Turns off what the relocated Netty does not need. Call it before its first use. */
    public static void configureNetty() {
        if (isActive()) {
            Map.of(
                            "io.netty.jfr.enabled",
                            "false",
                            "io.netty.leakDetection.level",
                            "disabled",
                            // It is only for the ids of channels, and Netty warns if it finds no network card.
                            "io.netty.machineId",
                            "02:00:00:00:00:01")
                    .forEach(System.getProperties()::putIfAbsent);
        }
    }
}
