package io.whatnot.node;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.grpc.Status;
import io.whatnot.core.annotation.Internal;
import io.whatnot.core.engine.HeapBudget;
import io.whatnot.core.engine.RecordKeeper;
import io.whatnot.core.engine.ReplicatedLog;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.raft.FatalError;
import io.whatnot.node.raft.NodeLog;
import io.whatnot.node.raft.RaftLog;
import io.whatnot.node.raft.RaftLogOptions;
import io.whatnot.node.raft.RaftMember;
import io.whatnot.node.raft.ReplicaOptions;
import io.whatnot.node.raft.elastic.ElasticHost;
import io.whatnot.node.raft.elastic.Generation;
import io.whatnot.node.raft.elastic.Host;
import io.whatnot.node.raft.elastic.InstanceCalls;
import io.whatnot.node.raft.elastic.Lineup;
import io.whatnot.node.raft.elastic.MemberId;
import io.whatnot.node.raft.elastic.Room;
import io.whatnot.node.raft.elastic.Seat;
import io.whatnot.node.raft.elastic.TemporaryFolder;
import io.whatnot.node.raft.jraft.JRaftMessages;
import io.whatnot.node.raft.log.UsedFlag;
import io.whatnot.node.raft.recovery.UnsafeRecoveryTool;
import io.whatnot.node.raft.v1.ElasticMessages;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The arrows between a node's packages, and where the outside world is let in. */
class ArchitectureTest {
    private static final String NODE = "io.whatnot.node";
    private static final String RAFT = "io.whatnot.node.raft..";
    private static final String TRANSPORT = "io.whatnot.node.raft.transport..";
    private static final String RPC = "io.whatnot.node.rpc..";
    private static final String HTTP = "io.whatnot.node.http..";
    private static final String CONFIG = "io.whatnot.node.config..";
    private static final String NET = "io.whatnot.node.net..";
    private static final String[] ETCD_TRANSPORTS = {
        "io.whatnot.node.etcd.connection",
        "io.whatnot.node.etcd.grpc",
        "io.whatnot.node.etcd.json",
        "io.whatnot.node.etcd.port"
    };
    private static final String JRAFT = "com.alipay..";

    /** What protoc writes. */
    private static final String[] GENERATED = {"io.whatnot.node.raft.v1..", "io.whatnot.node.etcd.v3.."};

    /** What a node uses of its log. */
    private static final Class<?>[] SHOWN = {
        NodeLog.class,
        ReplicaOptions.class,
        ElasticHost.class,
        TemporaryFolder.class,
        Host.class,
        Seat.class,
        Room.class,
        JRaftMessages.class,
        InstanceCalls.class,
        MemberId.class,
        Generation.class,
        Lineup.class,
        RaftLog.class,
        RaftLogOptions.class,
        RaftMember.class,
        FatalError.class,
        UnsafeRecoveryTool.class,
        UsedFlag.class
    };

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages(NODE);

    // ---- arrows

    @Test
    void onlyTheLogKnowsJRaftAndRocksDB() {
        noClasses()
                .that()
                .resideOutsideOfPackage(RAFT)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(JRAFT, "org.rocksdb..")
                .check(CLASSES);
    }

    @Test
    void thePartsOfTheLogUseEachOtherInOneDirection() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("RaftLog")
                .definedBy(belongToAnyOf(RaftLog.class))
                .layer("elastic")
                .definedBy("io.whatnot.node.raft.elastic..")
                .layer("recovery")
                .definedBy("io.whatnot.node.raft.recovery..")
                .layer("membership")
                .definedBy("io.whatnot.node.raft.membership..")
                .layer("gossip")
                .definedBy("io.whatnot.node.raft.gossip..")
                .layer("jraft")
                .definedBy("io.whatnot.node.raft.jraft..")
                .layer("transport")
                .definedBy(TRANSPORT)
                .layer("log")
                .definedBy("io.whatnot.node.raft.log..")
                .whereLayer("RaftLog")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("elastic")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("recovery")
                .mayOnlyBeAccessedByLayers("RaftLog")
                .whereLayer("membership")
                .mayOnlyBeAccessedByLayers("RaftLog", "recovery")
                .whereLayer("gossip")
                .mayOnlyBeAccessedByLayers("RaftLog")
                .whereLayer("jraft")
                .mayOnlyBeAccessedByLayers("RaftLog", "elastic", "membership")
                .whereLayer("transport")
                .mayOnlyBeAccessedByLayers("RaftLog", "recovery", "membership", "gossip", "jraft", "elastic")
                .check(CLASSES);
    }

    @Test
    void othersSeeOnlyWhatTheLogShowsThem() {
        noClasses()
                .that()
                .resideOutsideOfPackage(RAFT)
                .should()
                .dependOnClassesThat(resideInAPackage(RAFT)
                        .and(not(belongToAnyOf(SHOWN)))
                        .and(not(belongToAnyOf(ElasticMessages.class))))
                .check(CLASSES);
    }

    @Test
    void whatTheLogShowsToOthersHasNothingOfJRaft() {
        noMethods()
                .that()
                .arePublic()
                .and()
                .areDeclaredInClassesThat(belongToAnyOf(SHOWN))
                .and()
                .areDeclaredInClassesThat()
                .arePublic()
                .should()
                .haveRawReturnType(resideInAPackage(JRAFT))
                .orShould()
                .haveRawParameterTypes(describe(
                        "of JRaft",
                        types -> types.stream()
                                .anyMatch(type -> resideInAPackage(JRAFT).test(type))))
                .check(CLASSES);
    }

    @Test
    void onlyTheNodeItselfKnowsTheLog() {
        noClasses()
                .that()
                .resideInAnyPackage(RPC, HTTP, CONFIG)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(RAFT)
                .check(CLASSES);
    }

    @Test
    void theLogKnowsNeitherTheServerForClientsNorTheConfiguration() {
        noClasses()
                .that()
                .resideInAPackage(RAFT)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(NODE, RPC, HTTP, CONFIG)
                .check(CLASSES);
    }

    @Test
    void ofTheEngineTheLogKnowsItsPortAlone() {
        noClasses()
                .that()
                .resideInAPackage(RAFT)
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                                "io.whatnot.core.engine..", "io.whatnot.core.protocol..", "io.whatnot.core.model..")
                        .and(not(belongToAnyOf(ReplicatedLog.class, RecordKeeper.class))))
                .check(CLASSES);
    }

    @Test
    void theConfigurationKnowsNothingOfTheRestButTheReadersOfInputWhatAnEndpointIsAndHowAHeapIsShared() {
        classes()
                .that()
                .resideInAPackage(CONFIG)
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                                CONFIG, "io.whatnot.core.input..", "java..", "org.jspecify..", "org.snakeyaml..")
                        .or(belongToAnyOf(Endpoints.class, ClusterSecret.class, HeapBudget.class, Internal.class)))
                .check(CLASSES);
    }

    @Test
    void aNodeKnowsTheCoreAndNoClient() {
        noClasses()
                .should()
                .dependOnClassesThat(resideInAPackage("io.whatnot..")
                        .and(not(resideInAnyPackage("io.whatnot.node..", "io.whatnot.core.."))))
                .check(CLASSES);
    }

    // ---- where the outside world is let in

    @Test
    void onlyTheTransportsKnowGrpcAndNetty() {
        noClasses()
                .that(not(resideInAnyPackage(RPC, HTTP, NET, TRANSPORT))
                        .and(not(resideInAnyPackage(GENERATED)))
                        .and(not(resideInAnyPackage(ETCD_TRANSPORTS))))
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.grpc..", "io.netty..")
                        .and(not(type(Status.Code.class)))) // part of etcd's API, also in JSON
                .check(CLASSES);
    }

    @Test
    void theMethodsOfEtcdKnowNoTransport() {
        noClasses()
                .that()
                .resideInAnyPackage("io.whatnot.node.etcd", "io.whatnot.node.etcd.call")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(ETCD_TRANSPORTS)
                .check(CLASSES);
    }

    @Test
    void onlyTheConfigurationReadsYaml() {
        noClasses()
                .that()
                .resideOutsideOfPackage(CONFIG)
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.snakeyaml..")
                .check(CLASSES);
    }

    @Test
    void nobodyMayCommandANodeByJRaftsCommandLine() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.alipay.sofa.jraft.rpc.impl.cli..", "com.alipay.sofa.jraft.cli..")
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching(".*\\.(Cli[A-Z]\\w*|RaftRpcServerFactory)(\\$.*)?")
                .check(CLASSES);
    }

    @Test
    void noBytesOfStrangersReachBoltOrADeserializer() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.alipay.remoting..", "com.alipay.hessian..", "com.caucho..")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.io.ObjectInputStream")
                .check(CLASSES);
    }

    // ---- state and null

    /** Spring Boot 3 replaces our version of Netty with 4.1. {@code Sockets} loads {@code LastingLoops} only with 4.2. */
    @Test
    void eventLoopsNeedNoClassThatIsNewInNetty42() {
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.LastingLoops(\\$1)?")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("io\\.netty\\..*Io(EventLoop|Handler).*")
                .check(CLASSES);
    }

    @Test
    void nothingStaticChanges() {
        fields().that()
                .areStatic()
                .and()
                .areDeclaredInClassesThat(not(resideInAnyPackage(GENERATED)))
                .should()
                .beFinal()
                .check(CLASSES);
    }

    @Test
    void everyPackageSaysThatNothingIsNullUnlessItSaysSo() {
        List<JavaPackage> packages = CLASSES.getPackage(NODE).getSubpackagesInTree().stream()
                .filter(each -> each.getClasses().stream().anyMatch(not(resideInAnyPackage(GENERATED))))
                .toList();
        assertThat(packages).extracting(JavaPackage::getName).contains("io.whatnot.node.raft");
        assertThat(packages)
                .allSatisfy(each -> assertThat(each.isAnnotatedWith(NullMarked.class))
                        .as("%s has a package-info with @NullMarked", each.getName())
                        .isTrue());
    }

    @Test
    void theRulesLookAtTheClassesThatThereAre() {
        assertThat(CLASSES.contain(RaftLog.class)).isTrue();
        assertThat(CLASSES.contain(WhatnotNode.class)).isTrue();
        assertThat(Arrays.stream(new String[] {RAFT, RPC, HTTP, NET, CONFIG})
                        .allMatch(each -> CLASSES.stream().anyMatch(resideInAPackage(each))))
                .isTrue();
    }
}
