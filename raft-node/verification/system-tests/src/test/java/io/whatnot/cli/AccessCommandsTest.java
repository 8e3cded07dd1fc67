package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Credentials;
import io.whatnot.client.DeadlockException;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Scope;
import io.whatnot.core.wire.TrialAuthority;
import io.whatnot.node.config.NodeConfig;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands about users and roles, against a node with access control. */
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class AccessCommandsTest {
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private SmallCluster cluster;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        folder = data.resolve("certificates");
        StringWriter out = new StringWriter();
        List<String> certs = List.of("certs", "--folder", folder.toString(), "--cluster", "test", "admin");
        assertThat(Whatnot.run(new PrintWriter(out, true), new PrintWriter(out, true), certs))
                .as(out.toString())
                .isZero();
        assertThat(out.toString()).contains("Nodes: ", "Client: ", "Trusted: ");
        cluster = new SmallCluster(
                data,
                1,
                new NodeConfig.Tls(
                        folder.resolve("node.pem"), folder.resolve("node.key"), folder.resolve("ca.pem"), false),
                new NodeConfig.Access(List.of("admin"), null, null, null));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private record Ran(int code, String out) {}

    private Ran run(List<String> who, String command) {
        List<String> arguments =
                new ArrayList<>(List.of("-c", cluster.endpoints(), "--tls-ca", folder.resolve("ca.pem") + ""));
        arguments.addAll(List.of("--timeout", "3m")); // a login takes seconds of processor time in a cold JVM
        arguments.addAll(who);
        arguments.addAll(List.of(command.split(" ", -1)));
        StringWriter out = new StringWriter();
        int code = Whatnot.run(new PrintWriter(out, true), new PrintWriter(out, true), arguments);
        return new Ran(code, out.toString());
    }

    private Ran asAdmin(String command) {
        return run(
                List.of(
                        "--tls-cert",
                        folder.resolve("admin.pem").toString(),
                        "--tls-key",
                        folder.resolve("admin.key").toString()),
                command);
    }

    @Test
    @Tag("slow")
    void aPasswordFileWorksWhetherItsBlankWasStoredOrNot() throws Exception {
        Path file = Files.writeString(folder.resolve("edited"), "a password \r\n");
        List<String> eve = List.of("--user", "eve", "--password-file", file.toString());
        try (NamespaceManager admin = NamespaceManager.builder()
                .tls(new Tls(folder.resolve("ca.pem"), folder.resolve("admin.pem"), folder.resolve("admin.key")))
                .connect(cluster.endpoints())) {
            admin.access().setPassword("eve", "a password ".toCharArray());
        }
        assertThat(run(eve, "whoami").out).startsWith("eve");

        Files.writeString(file, "\uFEFFanother password \r\n");
        assertThat(asAdmin("user password eve --from " + file).code).isZero();
        Files.writeString(file, "another password");
        assertThat(run(eve, "whoami").out).startsWith("eve");
        assertThat(asAdmin("user remove eve").code).isZero();
    }

    @Test
    void aRoleCanHaveAllPathsThatStartWithAText() {
        String permission = "allow read at paths that start with /app in default";
        assertThat(asAdmin("role allow apps read --starts-with /app").out).isEqualTo("role apps: " + permission + "\n");
        assertThat(asAdmin("grant zoe apps").code).isZero();
        assertThat(asAdmin("can-i read /apple/pie --for zoe").out)
                .isEqualTo("yes: role apps has \"" + permission + "\"\n");
        assertThat(asAdmin("can-i read /ap --for zoe").code).isOne();

        assertThat(asAdmin("role allow apps read /app --undo").out)
                .contains("does not have the permission", permission);
        assertThat(asAdmin("role allow apps read --starts-with /app --undo").code)
                .isZero();
        assertThat(asAdmin("can-i read /apple/pie --for zoe").code).isOne();
        assertThat(asAdmin("user remove zoe").code).isZero();
        assertThat(asAdmin("role remove apps").code).isZero();
    }

    @Test
    void aUserIsMadeGivenRightsAndLosesThemAgain() throws Exception {
        Path password = Files.writeString(folder.resolve("password"), "a long password\n");
        List<String> ben = List.of("--user", "ben", "--password-file", password.toString());

        assertThat(asAdmin("whoami").out).isEqualTo("admin, with role administrator; is an administrator\n");
        assertThat(asAdmin("role allow writer read,write /work").out)
                .isEqualTo("role writer: allow read,write at /work in default\n");
        assertThat(asAdmin("grant ben writer").out).isEqualTo("user ben has role writer\n");
        assertThat(asAdmin("user password ben --from " + password).code).isZero();
        assertThat(asAdmin("user list").out).contains("ben  roles writer, has a password\n");
        assertThat(asAdmin("role list").out).contains("writer\n  allow read,write at /work in default\n");

        assertThat(run(ben, "whoami").out).isEqualTo("ben, with role writer\n");
        assertThat(run(ben, "put /work/1 x").code).isZero();
        assertThat(run(ben, "put /other x").out).startsWith("PERMISSION_DENIED: user ben may not WRITE at /other");
        assertThat(run(ben, "can-i write /work/1"))
                .isEqualTo(new Ran(0, "yes: role writer has \"allow read,write at /work in default\"\n"));
        assertThat(asAdmin("can-i delete /work/1 --for ben")).isEqualTo(new Ran(1, "no: no permission allows it\n"));
        assertThat(run(ben, "top --once").out).contains("0 held, 0 waiting");
        try (NamespaceManager manager = NamespaceManager.builder()
                .tls(Tls.trusting(folder.resolve("ca.pem")))
                .requestTimeout(Duration.ofMinutes(3))
                .credentials(Credentials.password("ben", "a long password"))
                .connect(cluster.endpoints())) {
            assertThatExceptionOfType(WhatnotException.class)
                    .isThrownBy(() -> manager.namespace("default").closest("/other/x"))
                    .withMessageContaining("may read no registered element at or above /other/x")
                    .extracting(WhatnotException::code)
                    .isEqualTo(ErrorCode.PERMISSION_DENIED);
        }
        assertThat(run(ben, "user list").out).startsWith("PERMISSION_DENIED: only an administrator may see that");

        Ran part = asAdmin("role allow --undo writer write /work");
        assertThat(part.out).contains("role writer does not have the permission", "use --undo with one of these");
        assertThat(part.code).isNotZero();
        assertThat(asAdmin("grant --undo ben reader").out)
                .contains("user ben does not exist or does not have role reader");
        assertThat(asAdmin("grant --undo ben writer").out).isEqualTo("user ben no longer has role writer\n");
        assertThat(run(ben, "put /work/1 y").code).isEqualTo(1);
        assertThat(asAdmin("user remove ben").code).isZero();
        assertThat(run(ben, "whoami").out).startsWith("UNAUTHENTICATED");
    }

    @Test
    void noAnswerNamesALockThatTheUserMayNotRead() throws Exception {
        asAdmin("role allow sharer read,lock /shared");
        asAdmin("grant dee sharer");
        TrialAuthority.in(folder).issueForClient("dee", Duration.ofDays(1));
        try (NamespaceManager first = connectAs("dee");
                NamespaceManager second = connectAs("admin")) {
            Namespace dee = first.namespace("default");
            Namespace other = second.namespace("default");
            dee.lease("/shared/1").acquire();
            other.lease("/shared/2").owner("x").acquire();
            LeaseId secret = other.lease("/secret").owner("y").acquire().id();
            other.lease("/secret").owner("x").acquireAsync();
            other.lease("/shared/1").owner("y").acquireAsync();
            await().until(() -> other.locks("/", Scope.PREFIX).waiting().size() == 2);

            assertThatExceptionOfType(DeadlockException.class)
                    .isThrownBy(() -> dee.lease("/shared/2").acquire())
                    .withMessageContaining("who holds /shared/2")
                    .withMessageNotContaining("secret");
            assertThatExceptionOfType(WhatnotException.class)
                    .isThrownBy(() -> first.admin().revoke(secret))
                    .withMessageContaining("may not revoke " + secret)
                    .withMessageNotContaining("secret");
            assertThat(dee.locks("/", Scope.PREFIX))
                    .asString()
                    .contains("/shared/2")
                    .doesNotContain("secret");
        }
    }

    private NamespaceManager connectAs(String user) {
        return NamespaceManager.builder()
                .tls(Tls.trusting(folder.resolve("ca.pem"))
                        .showing(folder.resolve(user + ".pem"), folder.resolve(user + ".key")))
                .connect(cluster.endpoints());
    }

    @Test
    @Tag("slow")
    void aWatchWhosePasswordChangesSaysSoAndFails() throws Exception {
        Path old = Files.writeString(folder.resolve("old"), "an old password\n");
        asAdmin("role allow watcher read,watch /news");
        asAdmin("grant cy watcher");
        asAdmin("user password cy --from " + old);
        asAdmin("put /news x");
        StringWriter out = new StringWriter();
        List<String> watch = List.of(
                "-c",
                cluster.endpoints(),
                "--tls-ca",
                folder.resolve("ca.pem").toString(),
                "--user",
                "cy",
                "--password-file",
                old.toString(),
                "watch",
                "--state",
                "/news");
        CompletableFuture<Integer> code = CompletableFuture.supplyAsync(
                () -> Whatnot.run(new PrintWriter(out, true), new PrintWriter(out, true), watch));
        await().untilAsserted(() -> assertThat(out.toString()).contains("is        /news"));
        asAdmin("user password cy --from " + Files.writeString(folder.resolve("new"), "a new password\n"));
        assertThat(code.get(45, TimeUnit.SECONDS)).isEqualTo(1);
        assertThat(out.toString()).contains("the watch has ended: UNAUTHENTICATED");
    }

    @Test
    void wrongInputIsToldWithWhatMayBeWritten() {
        assertThat(asAdmin("role allow writer fly /work"))
                .isEqualTo(new Ran(
                        2,
                        "\"fly\" is not a right; the rights are [read, write, delete, lock, claim, watch, admin]\n"));
        assertThat(asAdmin("user remove admin").out).contains("remove the last administrator of the cluster");
        assertThat(run(List.of("--user", "ben"), "whoami").out).contains("needs a password");
        assertThat(run(List.of(), "whoami").out)
                .startsWith("UNAUTHENTICATED")
                .contains("this cluster needs credentials");
    }
}
