package io.whatnot.node.port.etcd;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.whatnot.core.grpc.Code;
import org.junit.jupiter.api.Test;

/** Which package of this module may use which. */
final class ArchitectureTest {
    private static final String ETCD = "io.whatnot.node.port.etcd";

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("/v3/"))
            .importPackages(ETCD);

    @Test
    void thePackagesFormNoCycle() {
        slices().matching("io.whatnot.node.port.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void theMethodsKnowNoTransport() {
        noClasses()
                .that()
                .resideInAnyPackage(ETCD, ETCD + ".call")
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                                ETCD + ".connection",
                                ETCD + ".grpc",
                                ETCD + ".json",
                                ETCD + ".server",
                                "io.whatnot.core.grpc",
                                "io.netty..")
                        .and(not(type(Code.class)))) // part of etcd's API, also in JSON
                .check(CLASSES);
    }

    @Test
    void itKnowsNeitherRaftNorTheOtherPorts() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "com.alipay..",
                        "io.whatnot.node.raft..",
                        "io.whatnot.node.members..",
                        "io.whatnot.node.port.rpc",
                        "io.whatnot.node.port.http")
                .check(CLASSES);
    }
}
