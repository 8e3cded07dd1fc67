package io.whatnot.node.members.fixed.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.node.raft.log.CheckedFile;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a node on imitations of Windows, and of mounts with noexec. */
final class OtherSystemsTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path own;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path temporary;

    private final List<Path> loaded = new ArrayList<>();

    @Test
    void aFolderIsSyncedOnlyWhereItCanBeOpened() throws IOException {
        assertThatThrownBy(() -> CheckedFile.syncFolder(own.resolve("missing")))
                .isInstanceOf(NoSuchFileException.class);

        // Like Windows, a zip file has no POSIX attributes, and does not open a folder as a channel.
        try (FileSystem zip = FileSystems.newFileSystem(own.resolve("a.zip"), Map.of("create", "true"))) {
            Path folder = Files.createDirectory(zip.getPath("data"));
            assertThatCode(() -> CheckedFile.syncFolder(folder)).doesNotThrowAnyException();
        }
    }

    @Test
    void rocksDbIsLoadedFromTheDataFolder() throws IOException {
        RocksLibrary.load(own, true, temporary, withNoexecAt());

        assertThat(loaded).containsExactly(own);
    }

    @Test
    void ifTheDataFolderForbidsProgramsTheTemporaryFolderIsUsedAndLeftEmpty() throws IOException {
        RocksLibrary.load(own, true, temporary, withNoexecAt(own));

        assertThat(loaded).map(Path::getParent).containsExactly(temporary);
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    void whereALoadedLibraryCannotBeDeletedItStaysOutOfTheDataFolder() throws IOException {
        RocksLibrary.load(own, false, temporary, withNoexecAt());

        assertThat(loaded).map(Path::getParent).containsExactly(temporary);
        assertThat(own).isEmptyDirectory();
    }

    @Test
    void ifBothFoldersForbidProgramsTheErrorNamesThemAndTheRemedy() {
        assertThatThrownBy(() -> RocksLibrary.load(own, true, temporary, withNoexecAt(own, temporary)))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(own + " (failed to map", temporary + " (failed to map", "-Djava.io.tmpdir=");
        assertThat(temporary).isEmptyDirectory();
    }

    private RocksLibrary.Loader withNoexecAt(Path... mounts) {
        return folder -> {
            Files.createFile(folder.resolve("librocksdbjni.so"));
            if (List.of(mounts).stream().anyMatch(folder::startsWith)) {
                throw new UnsatisfiedLinkError("failed to map segment from shared object");
            }
            loaded.add(folder);
        };
    }
}
