package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands that documents, configuration files and scripts show are collected from them, and work as they are shown. */
@Timeout(120)
final class DocumentedCommandsTest {
    private static final Path ROOT = Path.of("..", "..", "..");
    private static final Pattern IN_BACKTICKS =
            Pattern.compile("`((?:whatnot|scripts/(?:checks/)?[\\w-]+|\\./mvnw|docker|member|admin)(?:\\s[^`]*)?)`");
    private static final Pattern ON_A_LINE =
            Pattern.compile("(?m)^ *((?:scripts/(?:checks/)?[\\w-]+|\\./mvnw|docker) .*)$");

    /** Programs that this test doesn't run, and why. A new one has to be run here or named here. */
    private static final Map<String, String> NOT_RUN = Map.ofEntries(
            Map.entry("./mvnw", "it runs this test"),
            Map.entry("docker", "needs a container engine; the build checks the image where there is one"),
            Map.entry("scripts/certs", "is whatnot certs, which AccessCommandsTest runs"),
            Map.entry("scripts/checks/alerts", "needs promtool"),
            Map.entry("scripts/checks/api", "builds the jars of a release; CI runs it"),
            Map.entry("scripts/checks/apiserver", "needs the programs of Kubernetes"),
            Map.entry("scripts/checks/hibernate", "needs PostgreSQL and MariaDB; CI runs it"),
            Map.entry("scripts/checks/jpa-caches", "needs PostgreSQL; CI runs a part of it"),
            Map.entry("scripts/checks/sales", "needs PostgreSQL and MariaDB; CI runs it"),
            Map.entry("scripts/checks/jdbc-peers", "needs PostgreSQL and MariaDB; CI runs it"),
            Map.entry("scripts/checks/dns", "runs for minutes"),
            Map.entry("scripts/checks/elastic", "runs for minutes"),
            Map.entry("scripts/checks/etcd", "needs a real etcd"),
            Map.entry("scripts/checks/etcd-clients", "needs the clients of etcd"),
            Map.entry("scripts/checks/kubernetes", "needs the programs of Kubernetes"),
            Map.entry("scripts/checks/tutorial", "builds a project of its own; CI runs it"),
            Map.entry("scripts/cluster", "ClusterScriptTest runs each of its commands"),
            Map.entry("scripts/compare", "runs for minutes"),
            Map.entry("scripts/checks/compatibility", "builds the releases, and runs for minutes; CI runs it"),
            Map.entry("scripts/demo", "builds the project, and starts a cluster of its own"),
            Map.entry("scripts/faults", "runs for minutes"),
            Map.entry("scripts/checks/fuzz", "runs for minutes"),
            Map.entry("scripts/javadoc", "runs Maven"),
            Map.entry("scripts/lint", "downloads its linters; CI runs it"),
            Map.entry("scripts/footprint", "runs for minutes"),
            Map.entry("scripts/microbench", "runs for minutes"),
            Map.entry("scripts/checks/mutants", "runs for minutes"),
            Map.entry("scripts/quickstart", "CI runs it"),
            Map.entry("scripts/checks/simulate", "runs for minutes; CI runs it"),
            Map.entry("scripts/release", "needs a key; scripts/checks/release rehearses it"),
            Map.entry("scripts/site", "downloads a generator, and makes the site of docs/"),
            Map.entry("scripts/checks/soak", "runs for hours"),
            Map.entry("scripts/test", "builds, and runs a test"),
            Map.entry("scripts/thorough", "runs all tests at full size"),
            Map.entry("source", "is for an interactive shell; CommandsTest has what it reads"));

    /** Commands of {@code whatnot} that are parsed and not carried out, and why. */
    private static final Map<String, String> ONLY_PARSED = Map.of(
            "member", "changes the cluster; MembershipClusterTest and ClusterScriptTest do that",
            "copy-etcd", "needs an etcd; scripts/checks/etcd-clients has it",
            "found", "needs an elastic instance; FoundCallsTest has it",
            "user", "needs access control; AccessCommandsTest has it",
            "role", "needs access control; AccessCommandsTest has it",
            "grant", "needs access control; AccessCommandsTest has it");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private SmallCluster cluster;

    @SuppressWarnings("NullAway.Init")
    private NamespaceManager whatnot;

    /** A client whose session a command may end. */
    @SuppressWarnings("NullAway.Init")
    private NamespaceManager other;

    @BeforeEach
    void start() throws Exception {
        cluster = new SmallCluster(folder.resolve("cluster"), 1);
        whatnot = NamespaceManager.connect(cluster.endpoints());
        other = NamespaceManager.connect(cluster.endpoints());
        await().atMost(Duration.ofSeconds(60))
                .until(() -> whatnot.nodes().get(0).level() == FeatureLevel.NEWEST);
    }

    @AfterEach
    void stop() {
        other.close();
        whatnot.close();
        cluster.close();
    }

    @Test
    void everyCommandThatATextShowsWorksOrIsNamedHereWithAReason() throws Exception {
        Namespace namespace = whatnot.namespace("default");
        namespace.put("/documented", Value.of("x"));
        namespace.pool("/documented").create(1);
        whatnot.namespace("dropped").put("/documented", Value.of("x"));
        LeaseId revoked = namespace.lease("/revoked").acquire().id();
        long ended = other.namespace("default").lease("/ended").acquire().id().session();
        List<String> failed = new ArrayList<>();
        int ran = 0;
        for (String command : shown()) {
            String program = command.split(" ", 2)[0];
            if (program.matches("whatnot|scripts/whatnot|member|admin")) {
                String arguments = program.endsWith("whatnot") ? command.substring(program.length()) : command;
                Ran result = run(completed(arguments.strip(), revoked, ended));
                ran++;
                if (result.code != 0) {
                    failed.add(command + "\n" + result);
                }
            } else if (!NOT_RUN.containsKey(program)) {
                failed.add(command + "\nis not run by this test, and has no reason in NOT_RUN");
            } else if (program.contains("/") && !Files.isExecutable(ROOT.resolve(program))) {
                failed.add(command + "\nis not there");
            }
        }
        assertThat(failed).isEmpty();
        assertThat(ran).isGreaterThan(30);
    }

    @Test
    void whatTheQuickstartSuggestsAtItsEndWorksAsItIsPrinted() throws Exception {
        Namespace index = whatnot.namespace("index");
        index.put("/work/00001", Value.of("x"));
        List<String> lines = Files.readAllLines(ROOT.resolve("scripts").resolve("quickstart")).stream()
                .map(String::strip)
                .filter(line -> line.startsWith("scripts/whatnot "))
                .toList();
        assertThat(lines).hasSize(3);

        assertThat(run(words(lines.get(0))).out).contains("00001");
        assertThat(lines.get(1)).endsWith(" &");
        CompletableFuture<Ran> lock = CompletableFuture.supplyAsync(() -> run(words(lines.get(1))));
        await().atMost(Duration.ofSeconds(30))
                .until(() -> !index.locks("/work/00001", Scope.ELEMENT).held().isEmpty());
        assertThat(lines.get(2)).contains("# refused");
        assertThat(run(words(lines.get(2))).out).startsWith("LOCKED: ").contains("whatnot-cli-");

        whatnot.admin()
                .revoke(index.locks("/work/00001", Scope.ELEMENT).held().get(0).id());
        assertThat(lock.get(30, TimeUnit.SECONDS).code).isEqualTo(76);
    }

    private static List<String> words(String line) {
        return List.of(line.replaceFirst("scripts/whatnot ", "")
                .replaceFirst(" *(#.*|&)$", "")
                .split(" +"));
    }

    /** The arguments with something in the place of each word in capitals, and with short benchmarks. */
    private List<String> completed(String shown, LeaseId revoked, long ended) throws IOException {
        String arguments = shown.replaceAll(" [<>] file$", " --file " + folder.resolve("file"))
                .replaceAll(" *&$", "")
                .replaceAll("[\\[\\]]", "")
                .replace("cluster.backup", folder.resolve("cluster.backup").toString())
                .replace(" --connect HOST:7400", "")
                .replaceAll("--(seconds|warm-up) (S|[0-9]+)", "--$1 0.1")
                .replace("--clients N", "--clients 2")
                .replace("level N", "level " + FeatureLevel.NEWEST)
                .replace("drop NAMESPACE", "drop dropped")
                .replace("NAMESPACE", "default")
                .replace("NAME=VALUE", "waitersMax=5000")
                .replace("SESSION.NUMBER", revoked.session() + "." + revoked.sequence())
                .replace("end-session SESSION", "end-session " + ended)
                .replace("session ID", "session " + revoked.session())
                .replace("TIME", "10m")
                .replace("TOKEN", "1")
                .replace("PATH", "/documented")
                .replace("COMMAND", "true");
        List<String> words = new ArrayList<>(arguments.isEmpty() ? List.of() : List.of(arguments.split(" +")));
        boolean named = words.stream().allMatch(word -> word.matches("[a-z-]+")); // such as: whatnot lock
        if (named || ONLY_PARSED.containsKey(words.get(0))) {
            words.add("--help");
        } else if (words.get(0).matches("export|import") && !words.contains("--file")) {
            words.addAll(List.of("--file", folder.resolve("file").toString())); // the test has no standard input
        }
        if (words.contains("secret") && words.contains("FILE")) {
            Path secret = Files.writeString(
                    folder.resolve("secret.pem"),
                    ClusterSecret.create(words.get(1)).text());
            words.set(words.indexOf("FILE"), secret.toString());
        }
        return words;
    }

    private record Ran(int code, String out) {}

    private Ran run(List<String> arguments) {
        List<String> all = new ArrayList<>(List.of("-c", cluster.endpoints()));
        all.addAll(arguments);
        StringWriter out = new StringWriter();
        PrintWriter printer = new PrintWriter(out, true);
        return new Ran(Whatnot.run(printer, printer, all), out.toString());
    }

    /** In the order of the alphabet, so that an export comes before the import of its file. */
    private static Set<String> shown() throws IOException {
        Set<String> commands = new TreeSet<>();
        for (Path text : texts()) {
            String content = Files.readString(text);
            boolean isScript = text.startsWith(ROOT.resolve("scripts"));
            for (Pattern pattern : isScript ? List.of(ON_A_LINE) : List.of(ON_A_LINE, IN_BACKTICKS)) {
                Matcher matcher = pattern.matcher(content);
                while (matcher.find()) {
                    commands.add(matcher.group(1)
                            .replaceAll("\\s+#.*", "")
                            .replaceAll("\\s+", " ")
                            .strip());
                }
            }
        }
        // The quickstart's are run by a test of their own.
        commands.removeIf(command -> command.startsWith("scripts/whatnot -n index "));
        // These need etcdctl. scripts/checks/etcd-clients has them.
        commands.removeIf(command -> command.startsWith("scripts/whatnot -n etcd "));
        return commands;
    }

    private static List<Path> texts() throws IOException {
        List<Path> texts = new ArrayList<>(List.of(ROOT.resolve("README.md"), ROOT.resolve("CHANGELOG.md")));
        for (String name : List.of("docs", "conf", "scripts")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(name))) {
                files.filter(Files::isRegularFile)
                        .filter(file -> !file.toString().endsWith(".webp"))
                        .filter(file -> !file.toString().contains("/target/"))
                        .forEach(texts::add);
            }
        }
        return texts;
    }
}
