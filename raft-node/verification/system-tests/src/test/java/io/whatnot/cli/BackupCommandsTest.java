package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.PoolOption;
import io.whatnot.client.Prune;
import io.whatnot.client.Put;
import io.whatnot.client.Tls;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.node.config.NodeConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What one cluster has written down, another one has afterwards. */
@Timeout(120)
@StartsProcesses
final class BackupCommandsTest {
    private static final int DONE = 0;
    private static final int FAILED = 1;
    private static final int WRONG_USAGE = 2;
    private static final String ALL = "settings 19, namespaces 2, elements 5, pools 1, pruning policies 1\n";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private record Ran(int code, String out) {}

    /** Backs a cluster up into the file, or restores it from there. */
    private Ran run(SmallCluster cluster, String command, String... options) {
        List<String> all = new ArrayList<>(List.of("-c", cluster.endpoints()));
        all.addAll(List.of(options));
        all.addAll(List.of(command, "--file", file().toString()));
        StringWriter out = new StringWriter();
        PrintWriter printer = new PrintWriter(out, true);
        return new Ran(Whatnot.run(printer, printer, all), out.toString());
    }

    private Path file() {
        return folder.resolve("cluster.backup");
    }

    @Test
    void aNewClusterHasEverythingAfterwardsAndARestoreCanBeRepeated() throws Exception {
        try (SmallCluster old = new SmallCluster(folder.resolve("old"), 1);
                NamespaceManager whatnot = NamespaceManager.connect(old.endpoints())) {
            fill(whatnot);
            assertThat(run(old, "backup")).isEqualTo(new Ran(DONE, "saved: " + ALL));
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                    .isEqualTo("rw-------");
        }
        try (SmallCluster fresh = new SmallCluster(folder.resolve("new"), 1);
                NamespaceManager whatnot = NamespaceManager.connect(fresh.endpoints())) {
            assertThat(run(fresh, "restore")).isEqualTo(new Ran(DONE, "restored: " + ALL));
            checkFilled(whatnot);

            Namespace shop = whatnot.namespace("shop");
            shop.put("/new", Value.of("stays"));
            shop.put("/cart/1", Value.of("is written over"));
            shop.pool("/quota").resize(9);
            assertThat(run(fresh, "restore")).isEqualTo(new Ran(DONE, "restored: " + ALL));
            checkFilled(whatnot);
            assertThat(shop.exists("/new")).isTrue();

            try (LeaseContext lease = shop.lease("/cart/1").acquire()) {
                assertThat(run(fresh, "restore"))
                        .satisfies(ran -> assertThat(ran.code).isEqualTo(FAILED))
                        .satisfies(ran ->
                                assertThat(ran.out).contains("elements 4, ", "\nline ", " was left out: /cart/1"));
                assertThat(lease.isHeld()).isTrue();
            }
        }
    }

    @Test
    void aBackupFromBeforeALossOfDataOrFromAnotherClusterIsKept() throws Exception {
        try (SmallCluster cluster = new SmallCluster(folder.resolve("old"), 1)) {
            run(cluster, "backup");
            try (NamespaceManager whatnot = NamespaceManager.connect(cluster.endpoints())) {
                fill(whatnot);
            }
            assertThat(run(cluster, "backup")).isEqualTo(new Ran(DONE, "saved: " + ALL));
            String good = Files.readString(file());

            cluster.restart();
            assertThat(run(cluster, "backup").out)
                    .contains("is kept as", "may have lost data")
                    .doesNotContain("elements");
            assertThat(run(cluster, "backup").out).doesNotContain("warning");
            assertThat(kept())
                    .singleElement()
                    .satisfies(file -> assertThat(file).hasContent(good));
        }
        try (SmallCluster other = new SmallCluster(folder.resolve("other"), 1)) {
            assertThat(run(other, "restore").out).contains(kept().getFirst().getFileName() + " is an earlier backup");
            assertThat(run(other, "backup").out).contains("from another cluster");
        }
        assertThat(kept()).hasSize(2);
    }

    private List<Path> kept() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().contains(".kept-")).toList();
        }
    }

    private static void fill(NamespaceManager whatnot) throws Exception {
        await().atMost(Duration.ofSeconds(60))
                .until(() -> whatnot.nodes().get(0).level() == FeatureLevel.NEWEST);
        Namespace shop = whatnot.namespace("shop");
        shop.put("/", Value.of("root"));
        shop.put("/cart/1", Value.of("\u00fcber \u001b\n"));
        shop.put("/cart/2", Value.of(new byte[] {-1, 0}, "image/x"), Put.with().ttl(Duration.ofHours(1)));
        shop.put("/session", Value.of("x"), Put.with().ephemeral());
        shop.pool("/quota").create(3, PoolOption.PREFIX);
        shop.prunePolicy("/cart", Prune.idleAfter(Duration.ofHours(2)));
        whatnot.namespace("other").register("/registered");
        whatnot.admin().deadlockBreak("other", false);
        whatnot.admin().changeSettings(Map.of("sessionsMax", 777L));
    }

    private static void checkFilled(NamespaceManager whatnot) throws Exception {
        Namespace shop = whatnot.namespace("shop");
        assertThat(shop.get("/").orElseThrow().value()).isEqualTo(Value.of("root"));
        assertThat(shop.get("/cart/1").orElseThrow().value()).isEqualTo(Value.of("\u00fcber \u001b\n"));
        assertThat(shop.get("/cart/2").orElseThrow())
                .satisfies(two -> assertThat(two.value()).isEqualTo(Value.of(new byte[] {-1, 0}, "image/x")))
                .satisfies(two -> assertThat(two.ttlMillis()).isEqualTo(3_600_000));
        assertThat(shop.exists("/session")).isFalse();
        assertThat(shop.pools()).containsExactly(new Result.PoolView(AbsolutePath.parse("/quota"), 3, true, 0, 0, 0));
        assertThat(shop.prunePolicies())
                .containsExactly(new Result.PolicyView(AbsolutePath.parse("/cart"), 7_200_000, false));
        assertThat(whatnot.namespace("other").exists("/registered")).isTrue();
        assertThat(whatnot.namespaces())
                .extracting(Result.NamespaceView::name, Result.NamespaceView::deadlockBreak)
                .containsExactly(tuple("other", false), tuple("shop", true));
        assertThat(whatnot.admin().settings())
                .filteredOn(setting -> setting.name().equals("sessionsMax"))
                .extracting(Result.SettingView::value)
                .containsExactly(777L);
    }

    @Test
    void aFileThatIsNotAWholeBackupIsRefusedWithItsLineAndChangesNothing() throws Exception {
        String head = "{\"backup\":\"whatnot\",\"version\":1}\n{\"namespace\":\"wrong\"}\n";
        Map<String, String> files = new LinkedHashMap<>();
        files.put("", "line 1: this is not a backup of Whatnot");
        files.put("{\"path\":\"/a\"}\n", "line 1: this is not a backup of Whatnot");
        files.put(head.replace("1}", "2}"), "line 1: the backup has format 2");
        files.put(head + "{\"path\":\"/a\"}\n", "line 4: the backup ends here, without its last line; it was cut off");
        files.put(head + "{\"path\":\"/a", "line 3: it is cut off, so the file is not complete");
        files.put(
                head + "{\"path\":\"/a\"}\n{\"end\":4}\n",
                "line 4: the backup had 4 lines before this one, and now has 3");
        files.put(head + "{\"end\":2}\nmore\n", "line 4: there is more text after the end");
        files.put(head + "{\"path\":\"a\"}\n{\"end\":3}\n", "line 3: ");
        files.put(
                head + "{\"pool\":\"/a\",\"size\":0,\"prefix\":true}\n{\"end\":3}\n", "line 3: size of the pool is 0");
        files.put(head + "{\"pool\":\"/a\",\"size\":\"1\"}\n{\"end\":3}\n", "line 3: size is not a whole number");
        files.put(head.replaceFirst("}", ",\"clusterId\":\"\",\"term\":-5,\"epoch\":0}"), "line 1: term is -5");
        files.put(head + "{\"lock\":\"/a\"}\n{\"end\":3}\n", "line 3: a backup has no \"lock\"");
        try (SmallCluster cluster = new SmallCluster(folder.resolve("one"), 1)) {
            for (Map.Entry<String, String> wrong : files.entrySet()) {
                Files.writeString(file(), wrong.getKey());
                Ran ran = run(cluster, "restore");
                assertThat(ran.out).startsWith(wrong.getValue()).hasLineCount(1);
                assertThat(ran.code).isEqualTo(WRONG_USAGE);
            }
            Files.write(file(), new byte[] {(byte) 0xff, (byte) 0xfe});
            assertThat(run(cluster, "restore").out).startsWith("line 1: the text is not UTF-8");
            Files.delete(file());
            assertThat(run(cluster, "restore")).isEqualTo(new Ran(FAILED, file() + ": no such file\n"));
            try (NamespaceManager whatnot = NamespaceManager.connect(cluster.endpoints())) {
                assertThat(whatnot.namespaces()).isEmpty();
            }
        }
    }

    @Test
    void aPipeIsWrittenAndReadAndALinkIsFollowed() throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Path target = folder.resolve("target.backup");
        try (SmallCluster cluster = new SmallCluster(folder.resolve("one"), 1);
                NamespaceManager whatnot = NamespaceManager.connect(cluster.endpoints())) {
            whatnot.namespace("shop").put("/a", Value.of("x"));

            Files.createSymbolicLink(file(), Path.of("pipe"));
            CompletableFuture<byte[]> read = inBackground(() -> Files.readAllBytes(pipe));
            assertThat(run(cluster, "backup").code).isEqualTo(DONE);
            assertThat(Files.readAttributes(pipe, BasicFileAttributes.class).isOther())
                    .isTrue();
            byte[] backup = read.get(10, TimeUnit.SECONDS);
            assertThat(new String(backup, StandardCharsets.UTF_8)).contains("\"/a\"");

            CompletableFuture<Path> written = inBackground(() -> Files.write(pipe, backup));
            assertThat(run(cluster, "restore").out).contains("elements 1");
            written.get(10, TimeUnit.SECONDS);

            Files.delete(file());
            Files.createSymbolicLink(file(), Path.of("target.backup"));
            for (String state : List.of("the link leads nowhere", "it leads to a file")) {
                assertThat(run(cluster, "backup").code).as(state).isEqualTo(DONE);
                assertThat(file()).as(state).isSymbolicLink();
                assertThat(target).as(state).isRegularFile();
                assertThat(Files.readString(target).lines().skip(1))
                        .as("all but the header, which has the revision")
                        .containsExactlyElementsOf(new String(backup, StandardCharsets.UTF_8)
                                .lines()
                                .skip(1)
                                .toList());
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(target)))
                        .as(state)
                        .isEqualTo("rw-------");
                Files.writeString(target, "old");
            }

            Files.delete(file());
            Files.createSymbolicLink(file(), file().getFileName());
            assertThat(run(cluster, "backup")).isEqualTo(new Ran(FAILED, file() + ": a link that leads to itself\n"));
            Files.delete(file());
            Files.createDirectory(file());
            assertThat(run(cluster, "backup")).isEqualTo(new Ran(WRONG_USAGE, file() + " is a folder; name a file\n"));
        }
    }

    /** In a thread of its own, for it waits until the other end of the pipe is open. */
    private static <T> CompletableFuture<T> inBackground(Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            try {
                result.complete(task.call());
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
        });
        thread.setDaemon(true);
        thread.start();
        return result;
    }

    @Test
    @Tag("slow")
    void rolesComeBackAndWhoNeedsANewPasswordIsNamed() throws Exception {
        Path certificates = folder.resolve("certificates");
        StringWriter out = new StringWriter();
        List<String> certs = List.of("certs", "--folder", certificates.toString(), "--cluster", "test", "admin");
        assertThat(Whatnot.run(new PrintWriter(out, true), new PrintWriter(out, true), certs))
                .as(out.toString())
                .isZero();
        NodeConfig.Tls tls = new NodeConfig.Tls(
                certificates.resolve("node.pem"),
                certificates.resolve("node.key"),
                certificates.resolve("ca.pem"),
                false);
        NodeConfig.Access access = new NodeConfig.Access(List.of("admin"), null, null, null);
        Tls admin = new Tls(
                certificates.resolve("ca.pem"), certificates.resolve("admin.pem"), certificates.resolve("admin.key"));
        String[] asAdmin = {
            "--tls-ca", admin.authorities() + "", "--tls-cert", admin.certificate() + "", "--tls-key", admin.key() + ""
        };
        try (SmallCluster old = new SmallCluster(folder.resolve("old"), 1, tls, access);
                NamespaceManager whatnot = NamespaceManager.builder().tls(admin).connect(old.endpoints())) {
            whatnot.access().add("writer", Permission.allow("shop*", "/cart", Right.READ, Right.WRITE));
            whatnot.access().add("writer", Permission.allowStartingWith("shop", "/list", Right.READ));
            whatnot.access().grant("ben", "writer");
            whatnot.access().setPassword("ben", "a long password".toCharArray());
            whatnot.namespace("shop").put("/denied", Value.of("x"));
            assertThat(run(old, "backup", asAdmin).code).isEqualTo(DONE);
            assertThat(Files.readString(file())).doesNotContain("pbkdf2");

            whatnot.namespace("shop").put("/secret", Value.of("x"));
            whatnot.access().add("administrator", Permission.deny("shop", "/secret", Right.READ));
            assertThat(run(old, "backup", asAdmin).out)
                    .as("a backup without what its user may not read")
                    .startsWith("PERMISSION_DENIED: ");
        }
        try (SmallCluster fresh = new SmallCluster(folder.resolve("new"), 1, tls, access);
                NamespaceManager whatnot = NamespaceManager.builder().tls(admin).connect(fresh.endpoints())) {
            Ran ran = run(fresh, "restore", asAdmin);
            assertThat(ran.out).endsWith("give these users new ones by \"whatnot user password\": ben\n");
            assertThat(ran.code).isEqualTo(DONE);
            assertThat(whatnot.access()
                            .explain("ben", Right.WRITE, "shop1", "/cart/1", true)
                            .allowed())
                    .isTrue();
            assertThat(whatnot.access()
                            .explain("ben", Right.READ, "shop", "/lists", true)
                            .allowed())
                    .isTrue();

            whatnot.access().add("administrator", Permission.deny("shop", "/denied", Right.WRITE));
            assertThat(run(fresh, "restore", asAdmin))
                    .satisfies(again -> assertThat(again.code).isEqualTo(FAILED))
                    .satisfies(again -> assertThat(again.out).contains(" was left out: ", "/denied"));
        }
        try (SmallCluster open = new SmallCluster(folder.resolve("open"), 1)) {
            assertThat(run(open, "restore").out).endsWith("were left out: this cluster has no access control\n");
        }
    }
}
