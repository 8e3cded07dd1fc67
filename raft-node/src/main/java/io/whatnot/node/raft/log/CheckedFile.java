package io.whatnot.node.raft.log;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * A small, critical file with readable {@code key=value} lines and a checksum. A write goes to a temporary file, which
 * is synced and renamed, so the file is always complete.
 *
 * <p>An interrupt does not fail a write. A node that stops interrupts its threads, and a {@code FileChannel} would then
 * fail like a broken disk.
 *
 * @param path the file's path
 * @param purpose the error text if the file can't be read: what it is for, and what to do
 * @param remedy what to do if it is damaged
 */
public record CheckedFile(Path path, String purpose, String remedy) {
    private static final String CHECKSUM = "crc32c=";

    /**
     * Reads the values, by key.
     *
     * @throws IOException if the file can't be read, or is damaged
     */
    public Map<String, String> read() throws IOException {
        String text;
        try {
            text = Files.readString(path, StandardCharsets.UTF_8);
        } catch (CharacterCodingException e) {
            throw damaged("it is not a text file");
        } catch (IOException e) {
            throw new IOException(path + " can't be read: " + e.getMessage() + ". " + purpose, e);
        }
        int end = text.lastIndexOf(CHECKSUM);
        if (end < 0 || !text.substring(end + CHECKSUM.length()).strip().equals(checksum(text.substring(0, end)))) {
            throw damaged("its checksum is wrong or missing");
        }
        Map<String, String> values = new TreeMap<>();
        for (String line : text.substring(0, end).lines().toList()) {
            int equals = line.indexOf('=');
            if (equals > 0) {
                values.put(line.substring(0, equals), line.substring(equals + 1));
            }
        }
        return values;
    }

    /**
     * Returns the value of a key.
     *
     * @throws IOException if the key is missing
     */
    public String value(Map<String, String> values, String key) throws IOException {
        String value = values.get(key);
        if (value == null) {
            throw damaged("it has no " + key);
        }
        return value;
    }

    /**
     * Returns the boolean value of a key.
     *
     * @throws IOException if the value is neither true nor false
     */
    public boolean truth(Map<String, String> values, String key) throws IOException {
        String value = value(values, key);
        if (!value.equals("true") && !value.equals("false")) {
            throw damaged(key + " is \"" + value + "\"");
        }
        return value.equals("true");
    }

    public IOException damaged(String how) {
        return new IOException(path + " is damaged: " + how + ". " + remedy);
    }

    /**
     * Replaces the content, and returns when it is on disk.
     *
     * @param lines {@code key=value} lines, each ending in a newline
     * @throws IOException if the write fails; the old content then remains
     */
    public void write(String lines) throws IOException {
        Path beside = path.resolveSibling(path.getFileName() + ".new");
        try (FileOutputStream out = new FileOutputStream(beside.toFile())) {
            out.write(content(lines));
            out.getFD().sync();
        } catch (SyncFailedException e) { // Java does not pass on the reason
            throw new IOException("the disk did not confirm the write (the system log may say why; see dmesg)", e);
        }
        Files.move(beside, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncFolder(path.toAbsolutePath().resolveSibling("."));
    }

    /** The bytes of a file with these lines. */
    static byte[] content(String lines) {
        return (lines + CHECKSUM + checksum(lines) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Syncs a file's content to disk. */
    static void sync(Path file) throws IOException {
        force(file, StandardOpenOption.WRITE); // Windows syncs only what is open for writing
    }

    /** Syncs a folder's entries to disk. Only POSIX systems let Java open a folder; Windows refuses it. */
    public static void syncFolder(Path folder) throws IOException {
        if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            force(folder, StandardOpenOption.READ);
        }
    }

    private static void force(Path path, StandardOpenOption access) throws IOException {
        try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(path, access)) {
            channel.force(true); // waits like that of a FileChannel, but ignores interrupts
        }
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }
}
