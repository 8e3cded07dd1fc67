package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.wire.TrialAuthority;
import io.whatnot.core.wire.TrialAuthority.NodeNames;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A second run of {@code whatnot certs} does no harm to the nodes that use its folder. */
final class CertsCommandTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private final StringWriter out = new StringWriter();
    private String first = "";

    @BeforeEach
    void runOnce() throws IOException {
        assertThat(certs("--cluster", "local", "--host", "n1.example")).isZero();
        first = nodeCertificate();
    }

    @Test
    void addingAClientKeepsTheCertificateOfTheNodes() throws IOException {
        assertThat(certs("carol")).isZero();
        assertThat(certs("node")).isNotZero();

        assertThat(folder.resolve("carol.pem")).exists();
        assertThat(nodeCertificate()).isEqualTo(first);
    }

    @Test
    void anotherClusterOrHostIsRefusedWithoutARenewal() throws IOException {
        assertThat(certs("--cluster", "local", "--host", "n1.example")).isZero();
        assertThat(certs("--cluster", "shop")).isNotZero();
        assertThat(certs("--host", "n2.example")).isNotZero();

        assertThat(out.toString()).contains("add --renew");
        assertThat(nodeCertificate()).isEqualTo(first);
    }

    @Test
    @Tag("slow")
    void aRenewalChangesOnlyTheNamesThatAreGiven() throws IOException {
        TrialAuthority authority = TrialAuthority.in(folder);
        assertThat(certs("--renew")).isZero();
        assertThat(nodeCertificate()).isNotEqualTo(first);
        assertThat(authority.namesIn("node")).isEqualTo(new NodeNames("local", List.of("n1.example")));

        assertThat(certs("--renew", "--host", "127.0.0.1", "--host", "n2.example"))
                .isZero();
        assertThat(authority.namesIn("node")).isEqualTo(new NodeNames("local", List.of("127.0.0.1", "n2.example")));
    }

    private String nodeCertificate() throws IOException {
        return Files.readString(folder.resolve("node.pem"));
    }

    private int certs(String... arguments) {
        List<String> all = new ArrayList<>(List.of("certs", "--folder", folder.toString()));
        all.addAll(List.of(arguments));
        PrintWriter printer = new PrintWriter(out, true);
        return Whatnot.run(printer, printer, all);
    }
}
