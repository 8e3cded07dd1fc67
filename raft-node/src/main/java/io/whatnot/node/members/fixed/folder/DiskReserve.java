package io.whatnot.node.members.fixed.folder;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A file that only takes space, so that the node can still write its metadata when others have filled the disk. */
record DiskReserve(Path file) {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
    private static final int BYTES = 64 << 10;

    /** Takes the space, or as much of it as there is. */
    void take() {
        if (file.toFile().length() == BYTES) {
            return;
        }
        byte[] incompressible = new byte[BYTES];
        new Random().nextBytes(incompressible);
        try (OutputStream out = new FileOutputStream(file.toFile())) {
            out.write(incompressible);
        } catch (IOException e) {
            LOG.debug("the reserve {} is incomplete", file, e);
        }
    }

    /** Gives the space back, and returns whether there was any. */
    boolean release() {
        try {
            return Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.debug("the reserve {} can't be deleted", file, e);
            return false;
        }
    }
}
