package io.whatnot.client.internal.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.Peers;
import io.whatnot.core.embedded.RestorableStore;
import io.whatnot.core.platform.Platform;
import io.whatnot.core.platform.Platform.RecordStore.Version;
import io.whatnot.core.wire.ClusterSecret;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.helpers.NOPLogger;

/** The files of a directory, without a cluster. */
final class FileDirectoryTest {
    private final List<RowDirectory> opened = new CopyOnWriteArrayList<>();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path temporary;

    @AfterEach
    void close() {
        opened.forEach(RowDirectory::close);
    }

    private Path folder() {
        return temporary.resolve("peers/shop");
    }

    private FileDirectory open(String endpoint) throws IOException {
        return open(endpoint, "ext4", ClusterSecret.create("shop"));
    }

    private FileDirectory open(String endpoint, String fileSystem, @Nullable ClusterSecret key) throws IOException {
        PeersContext context =
                new PeersContext(Runnable::run, new SecureRandom(), System::nanoTime, NOPLogger.NOP_LOGGER, temporary);
        FileDirectory directory = ((DirectoryPeers) Peers.directory(temporary))
                .open(new ClusterFolder(folder()), fileSystem, endpoint, 0, key, context);
        opened.add(directory);
        return directory;
    }

    private static RestorableStore recordOf(FileDirectory directory) {
        return (RestorableStore) directory.recordOf("shop").orElseThrow();
    }

    private static void delete(File file) {
        Stream.ofNullable(file.listFiles()).flatMap(Stream::of).forEach(FileDirectoryTest::delete);
        assertThat(file.delete()).isTrue();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                Path target = to.resolve(from.relativize(file));
                Files.createDirectories(Objects.requireNonNull(target.getParent()));
                Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** The evidence of a process in another container, whose file is not locked. */
    private String deadProcess(String ending) throws IOException {
        Files.createDirectories(folder());
        Path file = Files.createFile(
                folder().resolve("whatnot-process-" + ProcessHandle.current().pid() + "-1-0123456789000001" + ending));
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return file.getFileName() + " " + attributes.fileKey() + " local";
    }

    private static boolean isProvenDead(FileDirectory witness, String evidence) {
        return witness.fateOf(new Platform.Identity("", evidence, "", "")).hasEnded();
    }

    @Test
    void instancesListEachOtherAndSkipOtherFiles() throws IOException {
        FileDirectory first = open("10.0.0.1:7400");
        FileDirectory second = open("[::1]:7400");
        assertThat(first.enter(5, false).wasMissing()).isTrue();
        Files.writeString(folder().resolve("100%.instance"), "no row");
        Files.writeString(folder().resolve("10.0.0.9%3A7400.instance"), "");
        Files.createDirectory(folder().resolve("10.0.0.8%3A7400.instance"));

        assertThat(second.endpoints()).containsExactlyInAnyOrder("10.0.0.1:7400", "[::1]:7400");
        assertThat(second.hasNonce("10.0.0.1:7400", 5)).isTrue();
        assertThat(second.hasNonce("10.0.0.1:7400", 6)).isFalse();
        assertThat(first.enter(5, false).wasMissing()).isFalse();

        first.close();
        assertThat(second.endpoints()).containsExactly("[::1]:7400");
    }

    @Test
    void ofManyWritersOfOneVersionOnlyOneSucceeds() throws Exception {
        RestorableStore record = recordOf(open("10.0.0.1:7400"));
        Callable<Integer> writer = () -> {
            int written = 0;
            for (int attempt = 0; attempt < 50; attempt++) {
                Optional<Version> read = record.read();
                String next = Integer.toString(
                        read.map(it -> Integer.parseInt(it.text())).orElse(0) + 1);
                written += (read.isEmpty() ? record.create(next) : record.replace(read.get(), next)) ? 1 : 0;
            }
            return written;
        };

        int written = 0;
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Integer> each : threads.invokeAll(Collections.nCopies(4, writer))) {
                written += each.get();
            }
        }

        Version last = record.read().orElseThrow();
        assertThat(last.text()).isEqualTo(Integer.toString(written));
        assertThat(record.replace(last, "last")).isTrue();
        assertThat(folder().resolve("record").toFile().list()).hasSize(2);
    }

    @Test
    void aVersionFromBeforeADeletionReplacesNothing() throws IOException {
        RestorableStore record = recordOf(open("10.0.0.1:7400"));
        assertThat(record.create("old")).isTrue();
        Version old = record.read().orElseThrow();

        delete(temporary.resolve("peers").toFile());
        assertThat(record.replace(old, "late")).isFalse();
        assertThat(record.create("new")).isTrue();

        assertThat(record.replace(old, "late")).isFalse();
        assertThat(record.create("late")).isFalse();
        assertThat(record.read().orElseThrow().text()).isEqualTo("new");
    }

    @ParameterizedTest
    @ValueSource(strings = {".txt", ".current"})
    void aRecordThatLacksOneOfItsFilesIsMissing(String ending) throws IOException {
        RestorableStore record = recordOf(open("10.0.0.1:7400"));
        record.create("old");
        for (String name : ClusterFolder.namesIn(folder().resolve("record"), "*" + ending)) {
            Files.delete(folder().resolve("record").resolve(name));
        }

        assertThat(record.read()).isEmpty();
        assertThat(record.create("new")).isTrue();
        assertThat(record.inspect().isIntact()).isTrue();
    }

    @Test
    void aForeignFileAmongTheRecordsIsNeverDeleted() throws IOException {
        RestorableStore record = recordOf(open("10.0.0.1:7400"));
        Path notes = Files.createDirectories(folder().resolve("record")).resolve("notes.txt");
        Files.writeString(notes, "mine");
        assertThatThrownBy(() -> record.create("first")).hasMessageContaining("foreign files");
        assertThat(notes).hasContent("mine");

        Files.move(notes, notes.resolveSibling(".DS_Store"));
        assertThat(record.create("first")).isTrue();
        Files.writeString(notes, "mine");
        assertThat(record.replace(record.read().orElseThrow(), "second")).isTrue();
        assertThat(notes).hasContent("mine");
    }

    @Test
    void aRestoredRecordIsUnprovenAndHidesNoNewerOne() throws IOException {
        RestorableStore record = recordOf(open("10.0.0.1:7400"));
        record.create("old");
        copy(folder(), temporary.resolve("copy"));
        record.replace(record.read().orElseThrow(), "new");

        copy(temporary.resolve("copy"), folder());
        assertThat(record.read().orElseThrow().text()).isEqualTo("new");

        delete(folder().toFile());
        copy(temporary.resolve("copy"), folder());
        assertThat(record.read().orElseThrow().text()).isEqualTo("old");
        assertThat(record.inspect().isIntact()).isFalse();
    }

    @Test
    void aFreeLockOfAnotherContainerProvesItsDeathOnlyIfBothTrustTheFileSystem() throws IOException {
        String local = deadProcess("-local.lock");
        String remote = deadProcess(".lock");
        FileDirectory witness = open("10.0.0.1:7400");

        assertThat(isProvenDead(open("10.0.0.2:7400", "nfs4", null), local)).isFalse();
        assertThat(isProvenDead(witness, remote)).isFalse();
        assertThat(isProvenDead(witness, local)).isTrue();
        assertThat(witness.fateOf(open("10.0.0.3:7400").identify()).hasEnded()).isFalse();
    }

    @Test
    void theLockFilesNameAllLivingClients() throws IOException {
        deadProcess("-local.lock");
        FileDirectory leader = open("10.0.0.1:7400");
        FileDirectory other = open("10.0.0.2:7400");
        List<Platform.Identity> both = List.of(leader.identify(), other.identify());

        assertThat(leader.hasNoClientsBut(both)).isTrue();
        assertThat(leader.hasNoClientsBut(both.subList(0, 1))).isFalse();

        delete(folder().toFile());
        recordOf(leader).create("written again");
        assertThat(leader.hasNoClientsBut(both.subList(0, 1))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a secret", "an operator's key", "a deleted lock file", "another machine"})
    void nothingIsProvenOnceAClientMayHaveHadNoLockFile(String reason) throws IOException {
        FileDirectory old =
                open("10.0.0.1:7400", "ext4", reason.equals("a secret") ? null : ClusterSecret.create("shop"));
        old.identify();
        switch (reason) {
            case "an operator's key" ->
                Files.writeString(
                        folder().resolve("anna.pem"),
                        ClusterSecret.create("shop").certificate());
            case "a deleted lock file" -> delete(folder().toFile());
            case "another machine" -> deadProcess(".lock");
            default -> {}
        }
        old.enter(1, false);
        old.close();

        FileDirectory next = open("10.0.0.2:7400");

        assertThat(next.hasNoClientsBut(List.of(next.identify()))).isFalse();
    }

    @Test
    void onLoopbackTheOthersAreFoundWithoutTheDirectory() throws IOException {
        open("127.0.0.1:7598").identify();
        FileDirectory newcomer = open("127.0.0.1:7596");
        delete(temporary.resolve("peers").toFile());

        assertThat(recordOf(newcomer).inspect().neighbours()).contains(7598);
        assertThat(recordOf(open("10.0.0.1:7400")).inspect().neighbours()).isNull();
    }

    @Test
    void aFileInPlaceOfTheDirectoryIsNamed() throws IOException {
        Path file = Files.createFile(temporary.resolve("file"));

        assertThatThrownBy(() -> ((DirectoryPeers) Peers.directory(file))
                        .open(
                                "shop",
                                "127.0.0.1:1",
                                0,
                                null,
                                new PeersContext(
                                        Runnable::run,
                                        new SecureRandom(),
                                        System::nanoTime,
                                        NOPLogger.NOP_LOGGER,
                                        temporary)))
                .hasMessageContaining(file + " can't be used")
                .hasMessageContaining("must be a directory");
        assertThatThrownBy(() -> Peers.directory(Path.of(""))).hasMessageContaining("is empty");
    }
}
