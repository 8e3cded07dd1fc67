package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for elastic instances, as far as they need no cluster. */
final class ElasticCommandsTest {
    @TempDir
    Path folder;

    private record Run(int code, String out, String err) {}

    private static Run run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Whatnot.run(new PrintWriter(out, true), new PrintWriter(err, true), List.of(arguments));
        return new Run(code, out.toString(), err.toString());
    }

    @Test
    void foundExplainsItsRiskBeforeItConnects() {
        Run run = run("found");

        assertThat(run.code).isEqualTo(Whatnot.WRONG_USAGE);
        assertThat(run.err).contains("second cluster", "--accept-two-clusters");
    }

    @Test
    void threeStepsLeadToANewSecret() throws IOException {
        Run first = run("secret", "shop");
        assertThat(first).isEqualTo(new Run(0, ClusterSecret.parse(first.out).text(), ""));
        Path file = Files.writeString(folder.resolve("secret.pem"), first.out);

        for (int step = 1; step <= 3; step++) {
            Run next = run("secret", "shop", "--after", file.toString());
            assertThat(next.err).startsWith("Step " + step + " of 3");
            Files.writeString(file, next.out);
        }

        assertThat(Files.readString(file))
                .doesNotContain(first.out.lines().toList().get(2));
        Run wrong = run("secret", "other", "--after", file.toString());
        assertThat(wrong.code).isEqualTo(Whatnot.WRONG_USAGE);
        assertThat(wrong.err).contains("is for the cluster \"shop\"");
    }
}
