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
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.whatnot.core.annotation.Internal;
import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.engine.base.RecordKeeper;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.members.elastic.seat.ElasticHost;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.Host;
import io.whatnot.node.members.elastic.seat.InstanceCalls;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Membership;
import io.whatnot.node.members.elastic.seat.PeerPorts;
import io.whatnot.node.members.elastic.seat.Room;
import io.whatnot.node.members.elastic.seat.Seat;
import io.whatnot.node.members.elastic.seat.TemporaryFolder;
import io.whatnot.node.members.fixed.RaftLog;
import io.whatnot.node.members.fixed.folder.RaftLogOptions;
import io.whatnot.node.members.fixed.folder.UsedFlag;
import io.whatnot.node.members.fixed.recovery.UnsafeRecoveryTool;
import io.whatnot.node.raft.NodeLog;
import io.whatnot.node.raft.ReplicaOptions;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.base.RaftMember;
import io.whatnot.node.raft.jraft.JRaftMessages;
import io.whatnot.node.raft.v1.ElasticMessages;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The arrows between a node's packages, and where the outside world is let in. */
class ArchitectureTest {
    private static final String NODE = "io.whatnot.node";
    private static final String RAFT = "io.whatnot.node.raft..";
    private static final String FIXED = "io.whatnot.node.members.fixed..";
    private static final String ELASTIC = "io.whatnot.node.members.elastic..";
    /** The packages that make up the log. The decisions of an elastic instance are not among them. */
    private static final String[] LOG = {RAFT, FIXED, "io.whatnot.node.members.elastic.seat.."};

    private static final String PORTS = "io.whatnot.node.port..";
    private static final String TRANSPORT = "io.whatnot.node.raft.transport..";
    private static final String RPC = "io.whatnot.node.port.rpc..";
    private static final String HTTP = "io.whatnot.node.port.http..";
    private static final String CONFIG = "io.whatnot.node.config..";
    private static final String NET = "io.whatnot.node.net..";
    private static final String JRAFT = "com.alipay..";

    /** What protoc writes. */
    private static final String[] GENERATED = {"io.whatnot.node.raft.v1.."};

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
        PeerPorts.class,
        MemberId.class,
        Generation.class,
        Membership.class,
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
                .resideOutsideOfPackages(LOG)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(JRAFT, "org.rocksdb..")
                .check(CLASSES);
    }

    @Test
    void thePackagesFormNoCircle() {
        slices().matching("io.whatnot.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void theKindsOfClusterKnowRaftButNotEachOther() {
        slices().matching("io.whatnot.node.members.(*)..")
                .should()
                .notDependOnEachOther()
                .check(CLASSES);
        noClasses()
                .that()
                .resideInAPackage(RAFT)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(FIXED, ELASTIC)
                .check(CLASSES);
    }

    @Test
    void thePartsOfAFixedClusterUseEachOtherInOneDirection() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("RaftLog")
                .definedBy("io.whatnot.node.members.fixed")
                .layer("recovery")
                .definedBy("io.whatnot.node.members.fixed.recovery..")
                .layer("changes")
                .definedBy("io.whatnot.node.members.fixed.changes..")
                .layer("gossip")
                .definedBy("io.whatnot.node.members.fixed.gossip..")
                .layer("folder")
                .definedBy("io.whatnot.node.members.fixed.folder..")
                .layer("jraft")
                .definedBy("io.whatnot.node.raft.jraft..")
                .layer("transport")
                .definedBy(TRANSPORT)
                .whereLayer("RaftLog")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("recovery")
                .mayOnlyBeAccessedByLayers("RaftLog")
                .whereLayer("changes")
                .mayOnlyBeAccessedByLayers("RaftLog", "recovery")
                .whereLayer("gossip")
                .mayOnlyBeAccessedByLayers("RaftLog")
                .whereLayer("jraft")
                .mayOnlyBeAccessedByLayers("RaftLog", "changes")
                .whereLayer("transport")
                .mayOnlyBeAccessedByLayers("RaftLog", "recovery", "changes", "gossip", "jraft")
                .check(CLASSES);
    }

    @Test
    void theStorageOfARaftLogKnowsNoOtherNodes() {
        noClasses()
                .that()
                .resideInAnyPackage("io.whatnot.node.raft.log", "io.whatnot.node.raft.base")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(TRANSPORT, "io.whatnot.node.raft.jraft..")
                .check(CLASSES);
    }

    @Test
    void othersSeeOnlyWhatTheLogShowsThem() {
        noClasses()
                .that()
                .resideOutsideOfPackages(LOG)
                .should()
                .dependOnClassesThat(resideInAnyPackage(LOG)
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
                .resideInAnyPackage(PORTS, CONFIG)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(LOG)
                .check(CLASSES);
    }

    @Test
    void theLogKnowsNeitherTheServerForClientsNorTheConfiguration() {
        noClasses()
                .that()
                .resideInAnyPackage(LOG)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(NODE, PORTS, CONFIG)
                .check(CLASSES);
    }

    @Test
    void ofTheEngineTheLogKnowsItsPortAlone() {
        noClasses()
                .that()
                .resideInAnyPackage(LOG)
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
                .that(not(resideInAnyPackage(RPC, HTTP, NET, TRANSPORT)).and(not(resideInAnyPackage(GENERATED))))
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.whatnot.core.grpc", "io.netty..")
                        .and(not(type(TlsCredentials.class)))
                        .and(not(type(GrpcChannel.class))))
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

    /** Spring Boot 3 replaces our version of Netty with 4.1. {@code Sockets.EPOLL} checks for 4.2 before it uses its classes. */
    @Test
    void eventLoopsNeedNoClassThatIsNewInNetty42() {
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.Sockets\\$2")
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
        assertThat(Arrays.stream(new String[] {RAFT, FIXED, ELASTIC, RPC, HTTP, NET, CONFIG})
                        .allMatch(each -> CLASSES.stream().anyMatch(resideInAPackage(each))))
                .isTrue();
    }
}
