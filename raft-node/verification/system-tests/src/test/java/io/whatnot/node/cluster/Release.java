package io.whatnot.node.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A release whose data must open. The programs and nodes of the latest one must also keep working. scripts/lib/releases.sh has the list. */
record Release(String commit) {
    /** Has a folder for each release, and the script and program that all releases share. */
    static final Path RESOURCES = Path.of("src/test/resources/releases").toAbsolutePath();

    private static final Path LIST = Path.of("../../../scripts/lib/releases.sh");

    /** All releases, oldest first. */
    static List<Release> all() {
        try {
            Matcher list = Pattern.compile("(?m)^releases=\\((.+)\\)$").matcher(Files.readString(LIST));
            if (!list.find()) {
                throw new IllegalStateException(LIST + " must have a line releases=(COMMIT ...)");
            }
            return Stream.of(list.group(1).split(" ", -1)).map(Release::new).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Release latest() {
        List<Release> all = all();
        return all.get(all.size() - 1);
    }

    /** The releases that have users, roles and backups. */
    static List<Release> withAccessControl() {
        return all().stream().skip(1).toList();
    }

    boolean hasAccessControl() {
        return withAccessControl().contains(this);
    }

    /** The releases that have etcd's keys, elastic clusters and caching. */
    static List<Release> fromLevelTwelve() {
        return all().stream().skip(2).toList();
    }

    boolean hasLevelTwelve() {
        return fromLevelTwelve().contains(this);
    }

    /** The releases that have a table of peers, a fence, and the writers of caches. */
    static List<Release> fromLevelThirteen() {
        return all().stream().skip(3).toList();
    }

    boolean hasLevelThirteen() {
        return fromLevelThirteen().contains(this);
    }

    /** The releases that have whatnot-all, topics, the subscriptions and marks of caches, and the nonces of peers. */
    static List<Release> withAllInOne() {
        return all().stream().skip(4).toList();
    }

    boolean hasAllInOne() {
        return withAllInOne().contains(this);
    }

    /** The releases in which the parents that a message creates end with it. */
    static List<Release> fromLevelFourteen() {
        return all().stream().skip(5).toList();
    }

    boolean hasLevelFourteen() {
        return fromLevelFourteen().contains(this);
    }

    /** The releases that have a backlog, unique children that expire, and keys and stamps in the table of peers. */
    static List<Release> fromLevelFifteen() {
        return all().stream().skip(6).toList();
    }

    boolean hasLevelFifteen() {
        return fromLevelFifteen().contains(this);
    }

    /** The jars of this release. scripts/checks/compatibility builds those of the latest. */
    Jars jars() {
        String folder = System.getenv().getOrDefault("WHATNOT_RELEASES_DIR", "../../../target/releases");
        return new Jars(commit, Path.of(folder, commit));
    }

    /** A file that a user of this release could have written. */
    Path source(String name) {
        return RESOURCES.resolve(commit).resolve(name);
    }

    /** A file or folder that the jars of this release wrote; see {@link ReleaseRecorder}. */
    Path recorded(String name) {
        return RESOURCES.resolve(commit).resolve("recorded").resolve(name);
    }

    @Override
    public String toString() {
        return commit;
    }
}
