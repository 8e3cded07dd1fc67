package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.wire.BuildVersion;
import io.whatnot.node.cluster.TestSources.TestName;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The tests, invariants, files and headings that the documents name exist, and CI tests each promise. */
final class DocumentsTest {
    private static final Path ROOT = Path.of("../../..");
    private static final Path PROMISES = Path.of("src", "test", "resources", "promises.md");
    private static final String[] MODULES = {"core", "client-sdk", "raft-node", "conf"};

    /** In the table of promises: a class, a class and a method, or a method of the class named last. */
    private static final Pattern TEST_OF_A_PROMISE = Pattern.compile("`(?!`)(\\w+Test)?(?:\\.(\\w+))?`");

    private static final Pattern TEST_ON_A_PAGE =
            Pattern.compile("(?<![@\\w])([A-Z]\\w*Test)\\b(?:[.#](?!java\\b)(\\w+))?");
    private static final Pattern INVARIANT = Pattern.compile("\\b(I\\d+|C[1-9])\\b");
    private static final Pattern DEFINED_INVARIANT = Pattern.compile("(?m)^- \\*\\*([IC]\\d+)\\.\\*\\* \\S");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#:]*)(?:#([^)]*))?\\)");
    private static final Pattern PAGE_IN_A_SOURCE = Pattern.compile("(?<![\\w/])(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");
    private static final Pattern INNER_WORKINGS =
            Pattern.compile("(?i)\\b(epoch|voter|learner|feature level|quorum|takeover|stripe|raft)s?\\b");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    @Test
    void everyTestThatHoldsAPromiseExists() throws IOException {
        TestSources sources = testSources();
        for (Promise promise : promises()) {
            assertThat(promise.tests()).as(promise.text).isNotEmpty().allMatch(sources::has, "a test that exists");
        }
    }

    @Test
    void everyPromiseHasATestThatCiRuns() throws IOException {
        TestSources sources = testSources();
        assertThat(promises())
                .filteredOn(promise -> promise.tests().stream().noneMatch(sources::isRunByCi))
                .as(
                        "promises whose tests all have a tag that CI leaves out; tag one of them \"slow\", or write a quick one")
                .isEmpty();
    }

    @Test
    void everyInvariantBelongsToAPromise() throws IOException {
        Set<String> named = new TreeSet<>();
        for (Promise promise : promises()) {
            matches(INVARIANT, promise.evidence).forEach(invariant -> named.add(invariant.group()));
        }
        assertThat(named).containsExactlyInAnyOrderElementsOf(definedInvariants());
    }

    private record Promise(String text, String evidence) {
        List<TestName> tests() {
            List<TestName> tests = new ArrayList<>();
            String type = "";
            for (MatchResult name : matches(TEST_OF_A_PROMISE, evidence)) {
                type = name.group(1) == null ? type : name.group(1);
                tests.add(new TestName(type, name.group(2)));
            }
            return tests;
        }
    }

    private static List<Promise> promises() throws IOException {
        List<Promise> promises = new ArrayList<>();
        for (String line : Files.readAllLines(PROMISES)) {
            if (line.startsWith("| ") && !line.startsWith("| promise")) {
                String[] cells = line.split(" \\| |^\\| | \\|$");
                assertThat(cells).as("an empty cell, a promise, what holds it").hasSize(3);
                promises.add(new Promise(cells[1], cells[2]));
            }
        }
        assertThat(promises).hasSizeGreaterThan(100);
        return promises;
    }

    @Test
    void theGuaranteesDefineExactlyTheInvariantsThatTestsAndMutantsName() throws IOException {
        Set<String> named = new TreeSet<>();
        for (Path file : files(".*/src/test/.*\\.(java|mutant)", MODULES)) {
            matches(INVARIANT, Files.readString(file)).forEach(invariant -> named.add(invariant.group()));
        }
        assertThat(definedInvariants()).isNotEmpty().containsExactlyInAnyOrderElementsOf(named);
    }

    @Test
    void everyTestThatAPageNamesExists() throws IOException {
        TestSources sources = testSources();
        List<String> missing = new ArrayList<>();
        int found = 0;
        for (Path page : pages()) {
            // Examples in Java may declare tests of their own.
            String text = Files.readString(page).replaceAll("(?s)```java\n.*?```", "");
            for (MatchResult name : matches(TEST_ON_A_PAGE, text)) {
                found++;
                if (!sources.has(new TestName(name.group(1), name.group(2)))) {
                    missing.add(page + ": " + name.group());
                }
            }
        }
        assertThat(found).isPositive();
        assertThat(missing).isEmpty();
    }

    @Test
    void everyLinkLeadsToAFileAndItsHeading() throws IOException {
        List<Path> pages = new ArrayList<>(pages());
        pages.add(PROMISES);
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            for (MatchResult link : matches(LINK, withoutCode(page))) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                if (!exists(target, link.group(2))) {
                    broken.add(page + ": " + link.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void theIndexAndTheMenuOfTheSiteListEveryPage() throws IOException {
        String menu = Files.readString(ROOT.resolve("docs/.vitepress/config.mjs"));
        String index = Files.readString(ROOT.resolve("docs/README.md"));

        for (Path page : files(".*/docs/[a-z]+/.*\\.md", "docs")) {
            String name = page.getFileName().toString();
            assertThat(index).containsOnlyOnce("(" + page.getName(page.getNameCount() - 2) + "/" + name + ")");
            assertThat(menu).containsOnlyOnce("'/" + name.replace(".md", "") + "'");
        }
    }

    @Test
    void thePagesForApplicationsAreShortAndLeaveOutTheInnerWorkings() throws IOException {
        int words = 0;
        for (Path file : files(".*\\.md", "docs/applications")) {
            String page = Files.readString(file);
            words += page.split("\\s+", -1).length;
            assertThat(matches(INNER_WORKINGS, LINK.matcher(page).replaceAll("]")))
                    .extracting(MatchResult::group)
                    .as(file.toString())
                    .isEmpty();
        }
        assertThat(words).isBetween(5_000, 15_000);
    }

    @Test
    void allPagesAndSamplesShowTheVersionOfTheBuild() throws IOException {
        List<Path> texts = new ArrayList<>(files(".*/pom\\.xml", MODULES));
        texts.addAll(
                files("(?!.*/compatibility\\.md).*\\.md", "docs", "README.md")); // that page has the earlier versions
        List<String> shown = new ArrayList<>();
        for (Path text : texts) {
            matches(Pattern.compile("[0-9.]+-SNAPSHOT"), Files.readString(text))
                    .forEach(version -> shown.add(text + ": " + version.group()));
        }

        assertThat(shown).isNotEmpty().allMatch(line -> line.endsWith(": " + BuildVersion.TEXT));
    }

    @Test
    void everyPageThatCodeOrConfigurationNamesExists() throws IOException {
        List<Path> sources = new ArrayList<>(files(".*\\.(java|proto|js|xml|yaml|properties|service)", MODULES));
        sources.addAll(files(".*", "scripts"));
        List<String> broken = new ArrayList<>();
        for (Path source : sources) {
            for (MatchResult page : matches(PAGE_IN_A_SOURCE, Files.readString(source))) {
                if (!exists(ROOT.resolve(page.group(1)), page.group(2))) {
                    broken.add(source + ": " + page.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    private static Set<String> definedInvariants() throws IOException {
        Set<String> defined = new TreeSet<>();
        matches(DEFINED_INVARIANT, Files.readString(ROOT.resolve("docs/reference/guarantees.md")))
                .forEach(row -> defined.add(row.group(1)));
        return defined;
    }

    private static TestSources testSources() throws IOException {
        TestSources sources = new TestSources();
        for (Path file : files(".*/src/test/.*Test\\.java", MODULES)) {
            sources.add(file, Files.readString(file));
        }
        return sources;
    }

    private static boolean exists(Path file, @Nullable String anchor) throws IOException {
        return Files.exists(file) && (anchor == null || anchors(file).contains(anchor));
    }

    /** The anchors of a page's headings, as GitHub makes them: a repeated heading gets a number. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        for (MatchResult heading : matches(HEADING, withoutCode(page))) {
            String name = heading.group(1)
                    .strip()
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                    .replace(' ', '-');
            String anchor = name;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = name + "-" + repeat;
            }
        }
        return anchors;
    }

    private static String withoutCode(Path page) throws IOException {
        return Files.readString(page).replaceAll("(?s)```.*?```", "");
    }

    private static List<Path> pages() throws IOException {
        return files(
                ".*\\.md",
                "docs",
                "README.md",
                "CHANGELOG.md",
                "SECURITY.md",
                ".github/RELEASING.md",
                "conf/package/README.md",
                "core/src/main/protobuf");
    }

    /** The files at or below the roots whose paths match. Skips the folders that a running build changes. */
    private static List<Path> files(String pathPattern, String... roots) throws IOException {
        Pattern wanted = Pattern.compile(pathPattern);
        List<Path> files = new ArrayList<>();
        for (String root : roots) {
            Files.walkFileTree(ROOT.resolve(root), new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                    return folder.endsWith("target") || folder.endsWith("node_modules")
                            ? FileVisitResult.SKIP_SUBTREE
                            : FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    if (wanted.matcher(file.toString()).matches()) {
                        files.add(file);
                    }
                    return FileVisitResult.CONTINUE;
                }
            });
        }
        return files;
    }

    private static List<MatchResult> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().toList();
    }
}
