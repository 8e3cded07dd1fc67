package io.whatnot.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.AuditRecord;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditFileTest {
    @Test
    void idsThatReadersMayRoundAreAlsoStrings(@TempDir Path folder) throws Exception {
        long id = (8_700L << 44) + 1;
        try (AuditFile file = new AuditFile(folder.resolve("audit"), InstantSource.system())) {
            file.write(List.of(new AuditRecord(new Actor("a", id, "", ""), id + 1, "Put", "", AuditRecord.DONE, "")));
        }

        assertThat(folder.resolve("audit.0"))
                .content()
                .contains("\"revision\":153052018586419202,\"revisionText\":\"153052018586419202\"")
                .contains("\"session\":153052018586419201,\"sessionText\":\"153052018586419201\"");
    }

    @Test
    void onlyTheOwnerCanReadTheFilesEvenAfterARotation(@TempDir Path folder) throws Exception {
        try (RandomAccessFile full =
                new RandomAccessFile(folder.resolve("audit.0").toFile(), "rw")) {
            full.setLength(64 << 20);
        }
        try (AuditFile file = new AuditFile(folder.resolve("audit"), InstantSource.system())) {
            file.write(List.of(new AuditRecord(Actor.CLUSTER, 0, "Login", "", AuditRecord.DONE, "")));
        }

        for (String name : List.of("audit.0", "audit.1")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(name))))
                    .isEqualTo("rw-------");
        }
    }
}
