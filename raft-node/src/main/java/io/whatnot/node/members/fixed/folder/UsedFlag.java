package io.whatnot.node.members.fixed.folder;

import io.whatnot.node.raft.log.CheckedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Records that a dangerous flag has had its effect, so that it has none while it stays in the node's command line. A
 * start without the flag deletes the record.
 */
public final class UsedFlag {
    private static final String VALUE = "value";

    private final CheckedFile file;

    private UsedFlag(Path folder, String name) {
        this.file = new CheckedFile(
                folder.resolve("used-" + name),
                "It says that --" + name + " has had its effect. Make it readable for this user",
                "Start the node without --" + name);
    }

    /** The record of {@code --fresh} in a data folder. */
    public static UsedFlag fresh(Path folder) {
        return new UsedFlag(folder, "fresh");
    }

    /** The record of {@code --force-new-quorum-without} in a data folder. */
    public static UsedFlag forcedQuorum(Path folder) {
        return new UsedFlag(folder, "force-new-quorum-without");
    }

    /** Whether the flag was used with this value, which is empty for a flag without one. */
    public boolean isUsed(String value) throws IOException {
        return Files.exists(file.path()) && file.value(file.read(), VALUE).equals(value);
    }

    /** Returns when the record is on disk. */
    public void use(String value) throws IOException {
        file.write(VALUE + "=" + value + "\n");
    }

    public void forget() throws IOException {
        Files.deleteIfExists(file.path());
    }

    /** Tells the operator how the flag gets its effect again. */
    public String howToRepeat() {
        return "delete " + file.path() + ", or start the node once without the flag";
    }
}
