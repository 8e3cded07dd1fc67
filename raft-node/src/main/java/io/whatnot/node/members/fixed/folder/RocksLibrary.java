package io.whatnot.node.members.fixed.folder;

import com.alipay.sofa.jraft.util.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads RocksDB's native library, which must be unpacked from its jar first. The first choice is the data folder, where
 * the next start deletes the copy of a killed process. The second is the temporary folder, because the data folder may
 * be mounted with noexec, as systemd does since version 257.
 */
final class RocksLibrary {
    private static final Logger LOG = LoggerFactory.getLogger(RocksLibrary.class);

    /** Unpacks the library into a folder and loads it, unless the process has it already. */
    interface Loader {
        void loadIn(Path folder) throws IOException;
    }

    private RocksLibrary() {}

    /**
     * Loads the library.
     *
     * @param own a folder that the node deletes when it stops or starts
     * @throws IOException if neither folder works
     */
    static void load(Path own) throws IOException {
        // Windows can't delete a loaded library, so a node could not start twice in one process.
        load(own, !Platform.isWindows(), Path.of(System.getProperty("java.io.tmpdir")), RocksLibrary::loadIn);
    }

    private static void loadIn(Path folder) throws IOException {
        NativeLibraryLoader.getInstance().loadLibrary(folder.toString());
    }

    static void load(Path own, boolean mayUseOwn, Path temporary, Loader loader) throws IOException {
        String first = "";
        if (mayUseOwn) {
            try {
                loader.loadIn(own);
                return;
            } catch (UnsatisfiedLinkError | IOException | RuntimeException e) {
                first = own + " (" + e.getMessage() + ") or ";
            }
        }
        try {
            loadBelow(temporary, loader);
        } catch (UnsatisfiedLinkError | IOException | RuntimeException e) {
            throw new IOException(
                    "raft.log is rocksdb, but RocksDB's native library can't be loaded from " + first + temporary
                            + " (" + e.getMessage() + "). The folder must be writable, and not mounted with noexec."
                            + " Name such a folder with the Java option -Djava.io.tmpdir=FOLDER",
                    e);
        }
    }

    private static void loadBelow(Path temporary, Loader loader) throws IOException {
        Path folder = Files.createTempDirectory(temporary, "whatnot-rocksdb-"); // only its owner can write to it
        try {
            loader.loadIn(folder);
        } finally {
            try {
                LogFolder.deleteAll(folder); // a loaded library does not need its file
            } catch (IOException e) {
                LOG.debug("{} stays, because the system can't delete a loaded library", folder, e);
            }
        }
    }
}
