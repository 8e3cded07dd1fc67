package io.whatnot.compare;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.whatnot.client.Peers;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A platform for the processes of one machine. A folder lists the instances and keeps the record. The operating system
 * proves that a process has ended. The comparisons use it because release 0.7, which they measure too, has no {@code Peers.directory}.
 */
final class FolderPeers implements Peers {
    private final Path folder;
    private final String endpoint;

    /** Lists this process in the folder: a file named by its process id has its endpoint. */
    FolderPeers(Path folder, String endpoint) throws IOException {
        this.folder = folder.toAbsolutePath();
        this.endpoint = endpoint;
        write(folder.resolve(ProcessHandle.current().pid() + ".instance"), endpoint);
    }

    @Override
    public String service() {
        return "the processes in " + folder;
    }

    @Override
    public String ownEndpoint() {
        return endpoint;
    }

    @Override
    public List<String> endpoints() throws IOException {
        List<String> endpoints = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (name.endsWith(".instance") && exists(name.replace(".instance", ""))) {
                    endpoints.add(Files.readString(file));
                }
            }
        }
        return endpoints;
    }

    @Override
    public Identity identify() {
        return new Identity("", Long.toString(ProcessHandle.current().pid()), "", "");
    }

    /** If another process has got the same id, the proof only comes later. It is never wrong. */
    @Override
    public Fate fateOf(Identity process) {
        return exists(process.evidence())
                ? Fate.unknown("process " + process.evidence() + " exists")
                : Fate.ended("there is no process " + process.evidence());
    }

    private static boolean exists(String processId) {
        return ProcessHandle.of(Long.parseLong(processId)).isPresent();
    }

    @Override
    public Optional<RecordStore> recordOf(String cluster) {
        return Optional.of(new RecordFile(folder.resolve(cluster + ".record")));
    }

    /** Readers see the old text or the new one, and never a part. */
    private static void write(Path file, String text) throws IOException {
        Files.move(Files.writeString(Path.of(file + ".new"), text), file, ATOMIC_MOVE);
    }

    /** The first line of the file is the tag of its version. */
    private record RecordFile(Path file) implements RecordStore {
        @Override
        public Optional<Version> read() throws IOException {
            if (Files.notExists(file)) {
                return Optional.empty();
            }
            String[] tagAndText = Files.readString(file).split("\n", 2);
            return Optional.of(new Version(tagAndText[1], tagAndText[0]));
        }

        @Override
        public boolean create(String text) throws IOException {
            return writeIf(Optional.empty(), text);
        }

        @Override
        public boolean replace(Version read, String text) throws IOException {
            return writeIf(Optional.of(read), text);
        }

        private boolean writeIf(Optional<Version> expected, String text) throws IOException {
            synchronized (RecordFile.class) { // a file lock excludes only other processes
                try (FileChannel lock = FileChannel.open(Path.of(file + ".lock"), CREATE, WRITE)) {
                    lock.lock();
                    if (!read().equals(expected)) {
                        return false;
                    }
                    write(file, UUID.randomUUID() + "\n" + text);
                    return true;
                }
            }
        }
    }
}
