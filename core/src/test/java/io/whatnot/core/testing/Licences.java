package io.whatnot.core.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collection;
import java.util.Set;

/** The rule for the licences that a jar or a package with other people's libraries must carry. */
public final class Licences {
    private Licences() {}

    /**
     * Fails unless the library needs no text of its own, or has one.
     *
     * @param licences what the SBOM says about the library's licences
     * @param files the shipped files, relative to the folder of the licences
     */
    public static void assertShipped(String library, String licences, Collection<String> files) {
        if (Set.of("Apache", "MIT-0").stream().noneMatch(licences::contains)) {
            assertThat(files)
                    .as("add the licence of %s to conf/licences: %s", library, licences)
                    .anyMatch(
                            file -> file.contains("LICENSE") && (library + "-jar").startsWith(file.split("/", -1)[0]));
        }
    }
}
