package io.whatnot.node.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first instance counts to 1 with the token 10. Each test varies the second, which stops at the time 1000. */
final class VerdictTest {
    private final Path run;

    VerdictTest(@TempDir Path run) {
        this.run = run;
    }

    @Test
    void passesACleanRun() throws IOException {
        assertThat(verdict("OK 700 800 2 11\nOK 850 900 3 11\nCLOSED 5\nOK 9").passes(200, 800, false))
                .isTrue();
    }

    @Test
    void failsALostCountUnlessThatIsAllowed() throws IOException {
        Verdict verdict = verdict("OK 700 900 1 11\nCLOSED 5\n");
        assertThat(verdict.summary()).contains("1 after a loss, 1 doubled");
        assertThat(verdict.passes(1_000, 1_000, false)).isFalse();
        assertThat(verdict.passes(1_000, 1_000, true)).isTrue();
    }

    @Test
    void failsTwoHoldersAtOnce() throws IOException {
        assertThat(verdict("OK 50 900 1 11\nCLOSED 5\n").passes(1_000, 1_000, false))
                .isFalse();
    }

    @Test
    void alwaysFailsATokenThatHasNotGrown() throws IOException {
        assertThat(verdict("OK 700 900 2 10\nCLOSED 5\n").passes(1_000, 1_000, true))
                .isFalse();
    }

    @Test
    void failsAnInstanceThatIsSlowOrNeverServesOrNeverCloses() throws IOException {
        assertThat(verdict("OK 200 300 2 11\nCLOSED 5\n").passes(699, 1_000, true))
                .isFalse();
        assertThat(verdict("OK 200 300 2 11\nCLOSED 5\n").passes(700, 299, true))
                .isFalse();
        assertThat(verdict("CLOSED 5\n").passes(1_000, 1_000, true)).isFalse();
        assertThat(verdict("OK 200 300 2 11\n").passes(1_000, 1_000, true)).isFalse();
    }

    private Verdict verdict(String second) throws IOException {
        Files.writeString(run.resolve("events"), "0 start i1\n0 start i2\n150 kill i1\n1000 stop i2\n");
        Files.writeString(run.resolve("i1.out"), "OK 10 100 1 10\n");
        Files.writeString(run.resolve("i2.out"), second);
        return new Verdict(run);
    }
}
