package io.whatnot.apicheck;

import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the main jar of each Maven module in a built checkout. */
final class Jars {
    private static final Pattern MODULE = Pattern.compile("<module>(.+?)</module>");
    /** Their modules are not shipped. */
    private static final Pattern PROFILES = Pattern.compile("<profiles>.*</profiles>", Pattern.DOTALL);

    /** It has the classes of the other jars, and its own tests. */
    private static final String REPACKAGED = "all";

    private Jars() {}

    /** Those of this checkout, for a test that runs in the folder of this module. */
    static List<Path> ours() {
        return of(Path.of("../../..").toAbsolutePath().normalize());
    }

    static List<Path> of(Path checkout) {
        try {
            List<Path> jars = new ArrayList<>();
            String pom = Files.readString(checkout.resolve("pom.xml"));
            Matcher modules = MODULE.matcher(PROFILES.matcher(pom).replaceAll(""));
            while (modules.find()) {
                Path module = checkout.resolve(modules.group(1));
                if (!module.endsWith(REPACKAGED)
                        && !Files.readString(module.resolve("pom.xml")).contains("<packaging>pom</packaging>")) {
                    jars.add(jarIn(module.resolve("target")));
                }
            }
            return jars;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    checkout + " is not built completely; run ./mvnw -DskipTests package there", e);
        }
    }

    /** The folder may also contain jars of other versions, of tests and of sources. */
    private static Path jarIn(Path target) throws IOException {
        Properties built = new Properties();
        try (Reader reader = Files.newBufferedReader(target.resolve("maven-archiver/pom.properties"))) {
            built.load(reader);
        }
        return target.resolve(built.getProperty("artifactId") + "-" + built.getProperty("version") + ".jar")
                .toRealPath();
    }
}
