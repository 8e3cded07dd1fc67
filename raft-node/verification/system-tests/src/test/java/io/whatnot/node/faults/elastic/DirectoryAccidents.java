package io.whatnot.node.faults.elastic;

import com.google.protobuf.TextFormat;
import io.whatnot.node.faults.clients.Client;
import io.whatnot.node.raft.v1.ElasticMessages.StoredRecord;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** What people do to the directory of the peers. None of it may cost a lease. Each method returns what it did. */
final class DirectoryAccidents {
    private final Stage stage;
    private final Path directory;
    private final Random random;

    DirectoryAccidents(Round round, Random random) {
        this.stage = round.stage();
        this.directory = stage.fleet().directory();
        this.random = random;
    }

    /** Again and again, so that a newcomer finds it missing. */
    String delete() throws IOException, InterruptedException {
        String newcomer = startIfThereIsRoom();
        int times = 5 + random.nextInt(20);
        for (int i = 0; i < times; i++) {
            run("rm", "-rf", directory);
            Round.last(random, 100, 700);
        }
        awaitRecord();
        return times + " times, while " + newcomer + " starts";
    }

    /** The copies of the lock files are not locked, and the record is an old one. */
    String restore() throws IOException, InterruptedException {
        Path copy = directory.resolveSibling("peers-copy");
        run("rm", "-rf", copy);
        run("cp", "-a", directory, copy);
        Round.last(random, 3_000, 6_000);
        String newcomer = startIfThereIsRoom();
        Round.last(random, 0, 3_000);
        boolean replaces = random.nextBoolean();
        if (replaces) {
            run("rm", "-rf", directory);
        }
        run("cp", "-a", "--remove-destination", copy + "/.", directory);
        awaitRecord();
        return (replaces ? "in place of the directory" : "over the directory") + ", while " + newcomer + " starts";
    }

    private String startIfThereIsRoom() throws IOException {
        return stage.fleet().running().size() <= stage.plan().instancesMax()
                ? stage.fleet().start().toString()
                : "nobody";
    }

    /** The command may fail, because the instances keep changing the files. */
    private static void run(Object... command) throws IOException, InterruptedException {
        new ProcessBuilder(Stream.of(command).map(Object::toString).toList())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    private void awaitRecord() throws InterruptedException {
        Stage.await(InstanceProcess.FENCE, () -> recordIn(directory).hasGeneration());
    }

    /** Empty if there is none. */
    static StoredRecord recordIn(Path directory) {
        File folder = directory.resolve(Client.CLUSTER).resolve("record").toFile();
        while (true) {
            Optional<String> current = Stream.ofNullable(folder.list((_, name) -> name.endsWith(".current")))
                    .flatMap(Stream::of)
                    .max(Comparator.naturalOrder());
            if (current.isEmpty()) {
                return StoredRecord.getDefaultInstance();
            }
            try {
                return TextFormat.parse(
                        Files.readString(folder.toPath().resolve(current.get().replace(".current", ".txt"))),
                        StoredRecord.class);
            } catch (IOException replaced) {
                LockSupport.parkNanos(10_000_000);
            }
        }
    }
}
