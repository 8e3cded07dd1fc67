package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Op;
import io.whatnot.client.PathElement;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each call that changes an element obeys each option, or refuses it and changes nothing: in the SDK and on the command line, for an
 * element that is absent and one that has version 2. With two options, it obeys both.
 */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
final class OptionsTest {
    private static final Value NEW = Value.of("new");
    private static final String REFUSED = "refused";
    private static final String DONE = "done";

    private enum Option {
        LEASE("lease", "--lease 1.1"),
        OWNER("owner", "--owner holder"),
        ABSENT("ifAbsent", "--if-absent"),
        PRESENT("ifPresent", "--if-present"),
        VERSION_0("ifVersion", "--if-version 0"),
        VERSION_2("ifVersion", "--if-version 2"),
        VERSION_77("ifVersion", "--if-version 77"),
        REVISION_0("ifModRevision", "--if-mod-revision 0"),
        REVISION_1("ifModRevision", "--if-mod-revision 1"),
        TTL("ttl", "--ttl 1h"),
        EPHEMERAL("ephemeral", "--ephemeral"),
        PARENT("ifParentExists", "--if-parent-exists"),
        TEMPORARY("temporaryParents", "--temporary-parents");

        final String method;
        final String words;

        Option(String method, String words) {
            this.method = method;
            this.words = words;
        }
    }

    private static final Set<Option> FOR_ABSENT = EnumSet.of(Option.ABSENT, Option.VERSION_0, Option.REVISION_0);
    private static final Set<Option> FOR_PRESENT =
            EnumSet.of(Option.PRESENT, Option.VERSION_2, Option.VERSION_77, Option.REVISION_1);
    private static final Set<Option> WITH_A_FLAG = EnumSet.of(
            Option.ABSENT, Option.PRESENT, Option.VERSION_0, Option.VERSION_2, Option.VERSION_77, Option.TTL);

    private enum Kind {
        PUT,
        REGISTER,
        UNIQUE,
        COUNTER,
        KEEP,
        DELETE;

        boolean takes(Option option) {
            boolean isOfHolder = option == Option.LEASE || option == Option.OWNER;
            return switch (this) {
                case PUT, COUNTER -> true;
                case REGISTER -> isOfHolder;
                case UNIQUE -> !FOR_PRESENT.contains(option);
                case KEEP -> option == Option.PARENT || option == Option.TEMPORARY || option == Option.EPHEMERAL;
                case DELETE -> isOfHolder || option == Option.PARENT || FOR_PRESENT.contains(option);
            };
        }
    }

    private interface Invocation {
        void run(String path, List<Option> options) throws Exception;
    }

    private interface WithPut {
        void run(String path, Put how) throws Exception;
    }

    private interface Operation {
        Op of(String path, Put how);
    }

    /** @param offered the options that this interface has for the call */
    record Call(String name, Kind kind, Set<Option> offered, Invocation invocation) {
        @Override
        public String toString() {
            return name;
        }
    }

    private Path folder;
    private SmallCluster cluster;
    private NamespaceManager whatnot;
    private Namespace shop;
    private LeaseId ended;
    private int cases;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        cluster = new SmallCluster(folder, 1);
        whatnot = NamespaceManager.connect(cluster.endpoints());
        shop = whatnot.namespace("default");
        try (LeaseContext lease = shop.lease("/").prefix().acquire()) {
            ended = lease.id();
        }
    }

    @AfterAll
    void stop() {
        whatnot.close();
        cluster.close();
    }

    Stream<Call> calls() {
        return Stream.of(
                sdk("Namespace.put", Kind.PUT, (path, how) -> shop.put(path, NEW, how)),
                sdk(
                        "Namespace.putAsync",
                        Kind.PUT,
                        (path, how) -> shop.putAsync(path, NEW, how).get()),
                sdk(
                        "Namespace.registerAsync",
                        Kind.REGISTER,
                        (path, how) -> shop.registerAsync(path, how).get()),
                sdk("Namespace.registerUnique", Kind.UNIQUE, (path, how) -> shop.registerUnique(path, NEW, how)),
                sdk(
                        "Namespace.registerUniqueAsync",
                        Kind.UNIQUE,
                        (path, how) -> shop.registerUniqueAsync(path, NEW, how).get()),
                sdk(
                        "Namespace.counter",
                        Kind.COUNTER,
                        (path, how) -> shop.counter(path, how).incrementAndGet()),
                sdk("Namespace.keep", Kind.KEEP, (path, how) -> shop.keep(path, NEW, how)),
                sdk(
                        "Namespace.keepAsync",
                        Kind.KEEP,
                        (path, how) -> shop.keepAsync(path, NEW, how).get()),
                sdk("Namespace.delete", Kind.DELETE, (path, how) -> shop.delete(path, how)),
                sdk(
                        "Namespace.deleteAsync",
                        Kind.DELETE,
                        (path, how) -> shop.deleteAsync(path, how).get()),
                sdk("Namespace.deleteRecursive", Kind.DELETE, (path, how) -> shop.deleteRecursive(path, how)),
                sdk(
                        "PathElement.put",
                        Kind.PUT,
                        (path, how) -> shop.element(path).put(NEW, how)),
                sdk(
                        "PathElement.put",
                        Kind.PUT,
                        (path, how) -> shop.element(path).put(NEW.text(), how)),
                sdk(
                        "PathElement.registerUnique",
                        Kind.UNIQUE,
                        (path, how) -> shop.element(path).registerUnique(NEW, how)),
                operation("Op.put", Kind.PUT, (path, how) -> Op.put(path, NEW, how)),
                operation("Op.register", Kind.REGISTER, Op::register),
                operation("Op.registerUnique", Kind.UNIQUE, (path, how) -> Op.registerUnique(path, NEW, how)),
                operation("Op.delete", Kind.DELETE, Op::delete),
                operation("Op.deleteRecursive", Kind.DELETE, Op::deleteRecursive),
                command("put OPTIONS PATH new", Kind.PUT, WITH_A_FLAG),
                command("register OPTIONS PATH", Kind.REGISTER, Set.of()),
                command("register --unique OPTIONS PATH", Kind.UNIQUE, Set.of(Option.TTL)),
                command("rm OPTIONS PATH", Kind.DELETE, Set.of()),
                command("rm -r OPTIONS PATH", Kind.DELETE, Set.of()),
                command("then put OPTIONS PATH new", Kind.PUT, WITH_A_FLAG),
                command("then register OPTIONS PATH", Kind.REGISTER, Set.of()),
                command("then unique OPTIONS PATH", Kind.UNIQUE, WITH_A_FLAG),
                command("then rm OPTIONS PATH", Kind.DELETE, Set.of()),
                command("then rm -r OPTIONS PATH", Kind.DELETE, Set.of()));
    }

    @Test
    void thereAreNoOtherCallsAndOptions() {
        assertThat(calls().map(Call::name).filter(name -> name.contains(".")))
                .containsExactlyInAnyOrderElementsOf(Stream.of(Namespace.class, PathElement.class, Op.class)
                        .flatMap(type -> Stream.of(type.getMethods()))
                        .filter(method -> List.of(method.getParameterTypes()).contains(Put.class))
                        .map(method -> method.getDeclaringClass().getSimpleName() + "." + method.getName())
                        .toList());
        assertThat(Stream.of(Option.values()).map(option -> option.method))
                .hasSameElementsAs(Stream.of(Put.class.getMethods())
                        .filter(method ->
                                method.getReturnType() == Put.class && !Modifier.isStatic(method.getModifiers()))
                        .map(Method::getName)
                        .toList());
    }

    @Test
    void conditionsAddUpAndVersionZeroMeansAbsent() throws Exception {
        Call put = calls().findFirst().orElseThrow();

        check(put, List.of(Option.VERSION_0), true);
        check(put, List.of(Option.REVISION_0), true);
        check(put, List.of(Option.VERSION_77, Option.PRESENT), true);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("calls")
    void eachOptionIsObeyedOrRefused(Call call) throws Exception {
        for (Option first : Option.values()) {
            for (boolean exists : new boolean[] {false, true}) {
                check(call, List.of(first), exists);
                for (Option second : Option.values()) {
                    if (first != second && takes(call, first) && takes(call, second)) {
                        check(call, List.of(first, second), exists);
                    }
                }
            }
        }
    }

    private static boolean takes(Call call, Option option) {
        return call.kind.takes(option) && call.offered.contains(option);
    }

    @SuppressWarnings("try") // the lease stops all but its owner
    private void check(Call call, List<Option> options, boolean exists) throws Exception {
        String parent = "/case-" + cases++;
        String path = parent + "/element";
        for (int version = 0; exists && version < 2; version++) {
            shop.put(path, Value.of("1"));
        }
        List<ElementView> before = shop.subtree(parent);

        String outcome;
        try (LeaseContext lease = options.contains(Option.OWNER)
                ? shop.lease(parent).prefix().owner("holder").acquire()
                : null) {
            outcome = outcomeOf(call, path, options);
        }

        String what = call + " with " + options + (exists ? " on version 2" : " on nothing");
        List<ElementView> after = shop.subtree(parent);
        assertThat(outcome).as(what).isIn(expected(call, options, exists));
        if (!outcome.equals(DONE)) {
            assertThat(after).as(what).isEqualTo(before);
        } else if (call.kind == Kind.DELETE) {
            assertThat(after).as(what).isEmpty();
        } else {
            ElementView made = after.get(call.kind == Kind.UNIQUE ? 1 : 0);
            assertThat(made.ttlMillis()).as(what).isEqualTo(options.contains(Option.TTL) ? 3_600_000 : 0);
            assertThat(made.ephemeralSession() != 0)
                    .as(what)
                    .isEqualTo(options.contains(Option.EPHEMERAL) || call.kind == Kind.KEEP);
            assertThat(shop.get(parent).orElseThrow().actor().equals(Actor.CLUSTER))
                    .as(what)
                    .isEqualTo(options.contains(Option.TEMPORARY) && !exists);
            assertThat(call.kind != Kind.PUT || made.value().text().equals("new"))
                    .as(what)
                    .isTrue();
        }
    }

    /** If several conditions are false, the call may report any of them. */
    private static Set<String> expected(Call call, List<Option> options, boolean exists) {
        boolean contradict = (options.stream().anyMatch(FOR_ABSENT::contains)
                        && options.stream().anyMatch(FOR_PRESENT::contains))
                || options.containsAll(List.of(Option.VERSION_2, Option.VERSION_77))
                || options.containsAll(List.of(Option.PARENT, Option.TEMPORARY));
        if (contradict || !options.stream().allMatch(option -> takes(call, option))) {
            return Set.of(REFUSED);
        }
        boolean isThere = exists && call.kind != Kind.UNIQUE;
        Set<String> failures = options.stream()
                .map(option -> switch (option) {
                    case LEASE -> "STALE_TOKEN";
                    case ABSENT -> isThere ? "ELEMENT_EXISTS" : DONE;
                    case PRESENT -> isThere ? DONE : "NO_SUCH_ELEMENT";
                    case VERSION_0, REVISION_0 -> isThere ? "CONDITION_FAILED" : DONE;
                    case VERSION_2 -> isThere ? DONE : "CONDITION_FAILED";
                    case VERSION_77, REVISION_1 -> "CONDITION_FAILED";
                    case PARENT -> exists ? DONE : "NO_SUCH_ELEMENT";
                    case OWNER, TTL, EPHEMERAL, TEMPORARY -> DONE;
                })
                .collect(Collectors.toSet());
        if (call.kind == Kind.DELETE && !exists) {
            failures.add("NO_SUCH_ELEMENT");
        }
        failures.remove(DONE);
        return failures.isEmpty() ? Set.of(DONE) : failures;
    }

    private static String outcomeOf(Call call, String path, List<Option> options) throws Exception {
        try {
            call.invocation.run(path, options);
            return DONE;
        } catch (IllegalArgumentException e) {
            return REFUSED;
        } catch (WhatnotException | CommandFailure e) {
            return String.valueOf(e.getMessage()).split(":", 2)[0];
        } catch (ExecutionException e) {
            return ((WhatnotException) Objects.requireNonNull(e.getCause()))
                    .code()
                    .name();
        }
    }

    // ---- the interfaces

    private Call sdk(String name, Kind kind, WithPut call) {
        return new Call(name, kind, EnumSet.allOf(Option.class), (path, options) -> call.run(path, put(options)));
    }

    private Call operation(String name, Kind kind, Operation operation) {
        return new Call(
                name,
                kind,
                EnumSet.complementOf(EnumSet.of(Option.OWNER)),
                (path, options) ->
                        shop.transact().then(operation.of(path, put(options))).commit());
    }

    private Put put(List<Option> options) {
        Put how = Put.with();
        for (Option option : options) {
            how = switch (option) {
                case LEASE -> how.lease(ended);
                case OWNER -> how.owner("holder");
                case ABSENT -> how.ifAbsent();
                case PRESENT -> how.ifPresent();
                case VERSION_0 -> how.ifVersion(0);
                case VERSION_2 -> how.ifVersion(2);
                case VERSION_77 -> how.ifVersion(77);
                case REVISION_0 -> how.ifModRevision(Revision.NONE);
                case REVISION_1 -> how.ifModRevision(new Revision(1));
                case TTL -> how.ttl(Duration.ofHours(1));
                case EPHEMERAL -> how.ephemeral();
                case PARENT -> how.ifParentExists();
                case TEMPORARY -> how.temporaryParents();
            };
        }
        return how;
    }

    @SuppressWarnings("serial")
    private static final class CommandFailure extends Exception {
        CommandFailure(String printed) {
            super(printed);
        }
    }

    /** A command, or a line of a transaction. */
    private Call command(String pattern, Kind kind, Set<Option> offered) {
        return new Call(pattern, kind, offered, (path, options) -> {
            String line = pattern.replace("PATH", path)
                    .replace(
                            "OPTIONS",
                            options.stream().map(option -> option.words).collect(Collectors.joining(" ")));
            List<String> words = new ArrayList<>(List.of("-c", cluster.endpoints()));
            words.addAll(
                    line.startsWith("then")
                            ? List.of(
                                    "transact",
                                    Files.writeString(folder.resolve("transaction"), line)
                                            .toString())
                            : List.of(line.split(" ", -1)));
            StringWriter err = new StringWriter();
            int code = Whatnot.run(new PrintWriter(new StringWriter()), new PrintWriter(err, true), words);
            if (code == 2) {
                throw new IllegalArgumentException(err.toString());
            } else if (code != 0) {
                throw new CommandFailure(err.toString());
            }
        });
    }
}
