package io.whatnot.client;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.whatnot.client.internal.ManagerBuilder;
import io.whatnot.client.internal.callback.CallbackExecutor;
import io.whatnot.client.internal.callback.PlatformRelay;
import io.whatnot.client.internal.peers.KubernetesPeers;
import io.whatnot.client.internal.wire.NettyChannels;
import io.whatnot.core.model.LeaseId;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What users get to see, what the SDK may know, and where time, chance and threads come from. */
final class ArchitectureTest {
    private static final String API = "io.whatnot.client";
    private static final String INSIDE = API + ".internal";
    private static final String WIRE = INSIDE + ".wire..";

    /** The packages of the SDK's inside, each with those that it may use. The facade may use them all. */
    private static final Map<String, List<String>> LAYERS = Map.ofEntries(
            Map.entry("base", List.of()),
            Map.entry("peers", List.of()),
            Map.entry("wire", List.of("base")),
            Map.entry("callback", List.of("base")),
            Map.entry("connection", List.of("base")),
            Map.entry("session", List.of("connection", "callback", "base")),
            Map.entry("lease", List.of("session", "connection", "callback", "base")),
            Map.entry("watch", List.of("connection", "callback", "base")),
            Map.entry("recipe", List.of("lease", "watch", "callback", "base")),
            Map.entry("coherence", List.of("recipe", "lease", "watch", "session", "connection", "base")),
            Map.entry("backup", List.of("session", "base")),
            Map.entry("embedded", List.of("peers", "wire", "base")));

    private static final JavaClasses SDK = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages(API);

    // ---- what users get to see

    @Test
    void thePublicApiShowsTypesOfTheJdkOfTheModelAndItsOwnAlone() {
        Set<String> foreign = new TreeSet<>();
        List<JavaClass> shown = SDK.stream()
                .filter(each ->
                        each.getPackageName().equals(API) && each.getModifiers().contains(JavaModifier.PUBLIC))
                .toList();
        assertThat(shown).extracting(JavaClass::getSimpleName).contains("NamespaceManager", "LeaseContext", "Put");
        for (JavaClass each : shown) {
            Stream.concat(each.getRawInterfaces().stream(), each.getRawSuperclass().stream())
                    .filter(ArchitectureTest::isForeign)
                    .forEach(type -> foreign.add(each.getName() + " is a " + type.getName()));
            for (JavaMember member : each.getMembers()) {
                if (member.getModifiers().contains(JavaModifier.PUBLIC)
                        || member.getModifiers().contains(JavaModifier.PROTECTED)) {
                    typesOf(member)
                            .filter(ArchitectureTest::isForeign)
                            .forEach(type -> foreign.add(member.getFullName() + " shows " + type.getName()));
                }
            }
        }
        assertThat(foreign).isEmpty();
    }

    private static Stream<JavaClass> typesOf(JavaMember member) {
        Stream<JavaType> types;
        if (member instanceof JavaField field) {
            types = Stream.of(field.getType());
        } else {
            JavaCodeUnit unit = (JavaCodeUnit) member;
            types = Stream.concat(
                    Stream.concat(Stream.of(unit.getReturnType()), unit.getParameterTypes().stream()),
                    unit.getExceptionTypes().stream());
        }
        return types.flatMap(type -> type.getAllInvolvedRawTypes().stream());
    }

    private static boolean isForeign(JavaClass type) {
        String name = type.getBaseComponentType().getPackageName();
        return !type.getBaseComponentType().isPrimitive()
                && !name.startsWith("java.")
                && !name.equals("javax.sql")
                && !name.equals("com.sun.net.httpserver") // which the JDK exports, too
                && !name.equals(API)
                && !name.equals("io.whatnot.core.model")
                && !name.equals("io.whatnot.core.platform");
    }

    @Test
    void theApiKnowsTheInsideWhereManagersAndPeersAreMadeAlone() {
        noClasses()
                .that()
                .resideInAPackage(API)
                .and()
                .doNotBelongToAnyOf(NamespaceManager.class, Peers.class)
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.whatnot.client.internal..")
                .check(SDK);
    }

    @Test
    void thePackagesKnowEachOtherInOneDirection() {
        slices().matching("io.whatnot.(**)")
                .should()
                .beFreeOfCycles()
                .ignoreDependency(NamespaceManager.class, ManagerBuilder.class) // the only way in
                .ignoreDependency(equivalentTo(Peers.class), resideInAPackage(INSIDE + ".peers"))
                .check(SDK);
    }

    @Test
    void eachLayerUsesOnlyThoseBelowIt() {
        assertThat(SDK.getPackage(INSIDE).getSubpackages())
                .extracting(JavaPackage::getRelativeName)
                .containsExactlyInAnyOrderElementsOf(LAYERS.keySet());
        LAYERS.forEach((layer, below) -> {
            String[] allowed = Stream.concat(Stream.of(layer), below.stream())
                    .map(each -> INSIDE + "." + each + "..")
                    .toArray(String[]::new);
            noClasses()
                    .that()
                    .resideInAPackage(INSIDE + "." + layer + "..")
                    .should()
                    .dependOnClassesThat(resideInAPackage(INSIDE + "..").and(not(resideInAnyPackage(allowed))))
                    .check(SDK);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "write"})
    void theReadersAndWritersOfCachesKnowNothingElseOfThem(String part) {
        String own = INSIDE + ".coherence." + part;
        noClasses()
                .that()
                .resideInAPackage(own)
                .should()
                .dependOnClassesThat(resideInAPackage(INSIDE + ".coherence..").and(not(resideInAPackage(own))))
                .check(SDK);
    }

    /** Ordinary leases know none of the other parts, and cached leases and transactions don't know each other. */
    @ParameterizedTest
    @CsvSource({
        "lease, lease",
        "lease.cached, lease lease.cached",
        "lease.transaction, lease lease.transaction",
        "lease.request, lease lease.transaction lease.request",
        "lease.jdk, lease lease.transaction lease.request lease.jdk"
    })
    void eachPartOfTheLeasesUsesOnlyThoseBelowIt(String part, String allowed) {
        String[] packages =
                Stream.of(allowed.split(" ")).map(each -> INSIDE + "." + each).toArray(String[]::new);
        noClasses()
                .that()
                .resideInAPackage(INSIDE + "." + part)
                .should()
                .dependOnClassesThat(resideInAPackage(INSIDE + ".lease..").and(not(resideInAnyPackage(packages))))
                .check(SDK);
    }

    /** A lease's number means something only in its session, so the sender of a command must know of the lease. */
    @Test
    void commandsGetTheNumberOfTheirLeaseInOnePlace() {
        noClasses()
                .that()
                .resideInAPackage(INSIDE + "..")
                .and()
                .doNotHaveSimpleName("NamedLeases")
                .and()
                .doNotHaveSimpleName("ClientLease") // renews and releases itself, in its own session
                .and()
                .doNotHaveSimpleName("ClientAdmin") // reads the next page of a session's requests
                .should()
                .callMethod(LeaseId.class, "sequence")
                .check(SDK);
    }

    // ---- what the SDK may know

    @Test
    void theSdkKnowsNothingOfConsensus() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.alipay..", "org.rocksdb..", "com.caucho..")
                .check(SDK);
    }

    @Test
    void theSdkKnowsNothingOfTheServers() {
        noClasses()
                .should()
                .dependOnClassesThat(resideInAPackage("io.whatnot..")
                        .and(not(resideInAPackage("io.whatnot.client..")))
                        .and(not(resideInAPackage("io.whatnot.core.."))))
                .check(SDK);
    }

    @Test
    void onlyTheWireKnowsTheTransport() {
        noClasses()
                .that()
                .resideOutsideOfPackage(WIRE)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.whatnot.core.grpc", "io.netty..")
                .check(SDK);
    }

    /** Spring is optional. Even reflection on a class would fail if one of its members named a type of Spring. */
    @Test
    void twoClassesKnowSpring() {
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.(SpringTransactions|Snapshots)(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.springframework..")
                .check(SDK);
    }

    @Test
    void theSdkAppliesNoCommandsItself() {
        noClasses()
                .should()
                .dependOnClassesThat(resideInAPackage("io.whatnot.core.state..")
                        .and(not(resideInAPackage("io.whatnot.core.state.map")))) // a plain collection
                .check(SDK);
    }

    // ---- time, chance and threads come from outside

    @Test
    void theOnlyClockIsTheOneThatIsGiven() {
        nobody(
                "reads a clock of its own",
                calls(System.class, "currentTimeMillis|nanoTime")
                        .or(call -> call.getTargetOwner().getPackageName().startsWith("java.time")
                                && call.getName().equals("now")));
        noClasses().should().dependOnClassesThat(assignableTo(Clock.class)).check(SDK);
        noClasses()
                .that()
                .doNotBelongToAnyOf(ManagerBuilder.class, KubernetesPeers.class) // which is made before any manager
                .should()
                .callMethod(InstantSource.class, "system")
                .check(SDK);
    }

    @Test
    void theOnlyChanceIsTheOneThatIsGiven() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(ManagerBuilder.class)
                .should()
                .dependOnClassesThat(assignableTo(Random.class).or(assignableTo(UUID.class)))
                .check(SDK);
        nobody("draws lots of its own", calls(Math.class, "random"));
        assertThat(SDK.get(ManagerBuilder.class).getDirectDependenciesFromSelf())
                .as("secrets can't be guessed")
                .anySatisfy(each -> assertThat(each.getTargetClass().isEquivalentTo(SecureRandom.class))
                        .isTrue());
    }

    @Test
    void onlyTheBuilderAndTheChannelsMakeThreads() {
        noClasses()
                .that()
                // The pools of the last two have the builder's factory.
                .doNotBelongToAnyOf(ManagerBuilder.class, CallbackExecutor.class, PlatformRelay.class)
                .and()
                .resideOutsideOfPackage(NettyChannels.class.getPackageName())
                .should()
                .dependOnClassesThat(assignableTo(ExecutorService.class)
                        .or(assignableTo(Executors.class))
                        .or(assignableTo(ThreadFactory.class)))
                .check(SDK);
        noClasses()
                .that()
                .doNotBelongToAnyOf(ManagerBuilder.class)
                .and()
                .resideOutsideOfPackage(NettyChannels.class.getPackageName())
                .should()
                .callConstructorWhere(
                        describe("makes a thread", call -> call.getTargetOwner().isAssignableTo(Thread.class)))
                .check(SDK);
    }

    /** Those without an executor run on the threads of the common pool, those with a time on a timer of the JDK's. */
    @Test
    void noStageRunsOnThreadsOfTheJdks() {
        nobody(
                "starts a stage on nobody's executor",
                calls(CompletableFuture.class, ".*Async")
                        .and(call -> !call.getTarget().getRawParameterTypes().isEmpty()
                                && call.getTarget().getRawParameterTypes().stream()
                                        .noneMatch(type -> type.isAssignableTo(Executor.class))));
        nobody(
                "waits by a timer of the JDK's",
                calls(CompletableFuture.class, "orTimeout|completeOnTimeout|delayedExecutor"));
    }

    @Test
    void nobodySleeps() {
        nobody("sleeps", calls(Thread.class, "sleep"));
    }

    /** Netty's own loops end after an OutOfMemoryError, and Spring Boot 3 brings Netty 4.1, which lacks the newer ones. */
    @Test
    void eventLoopsComeFromLastingLoops() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .haveNameMatching("io\\.netty\\..*([Ii]oEventLoop|IoHandler).*")
                .check(SDK);
    }

    @Test
    void nothingStaticChanges() {
        fields().that().areStatic().should().beFinal().check(SDK);
    }

    @Test
    void everyPackageSaysThatNothingIsNullUnlessItSaysSo() {
        JavaPackage root = SDK.getPackage(API);
        List<JavaPackage> packages = Stream.concat(Stream.of(root), root.getSubpackagesInTree().stream())
                .filter(each -> !each.getClasses().isEmpty())
                .toList();
        assertThat(packages)
                .hasSizeGreaterThanOrEqualTo(3)
                .allSatisfy(each -> assertThat(each.isAnnotatedWith(NullMarked.class))
                        .as("%s has a package-info with @NullMarked", each.getName())
                        .isTrue());
    }

    private static void nobody(String does, Predicate<JavaCall<?>> forbidden) {
        DescribedPredicate<JavaCall<?>> predicate = describe(does, forbidden);
        noClasses().should().callCodeUnitWhere(predicate).as("nobody " + does).check(SDK);
    }

    private static Predicate<JavaCall<?>> calls(Class<?> owner, String names) {
        return call ->
                call.getTargetOwner().isEquivalentTo(owner) && call.getName().matches(names);
    }
}
