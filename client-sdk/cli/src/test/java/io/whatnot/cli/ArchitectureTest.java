package io.whatnot.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The arrows between the packages of the command line. */
final class ArchitectureTest {
    private static final List<String> FAMILIES = List.of("elements", "locks", "admin", "bench", "etcd");

    private static final JavaClasses CLI = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.whatnot.cli");

    @Test
    void thePackagesFormNoCircle() {
        slices().matching("io.whatnot.(**)").should().beFreeOfCycles().check(CLI);
    }

    @Test
    void onlyTheEntryPointKnowsAFamilyOfCommands() {
        for (String family : FAMILIES) {
            String own = "io.whatnot.cli." + family;
            noClasses()
                    .that()
                    .resideOutsideOfPackages("io.whatnot.cli", own)
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage(own)
                    .check(CLI);
        }
    }
}
