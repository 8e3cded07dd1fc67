package io.whatnot.node.members.elastic;

import io.whatnot.core.embedded.Directory;
import io.whatnot.core.platform.Platform;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.StreamFailure.Reason;
import io.whatnot.node.members.elastic.seat.InstanceCalls;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceRequest;
import io.whatnot.node.raft.v1.ElasticMessages.Verdict;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The other instances: the platform's list of them, and requests to them. Futures complete on the loop. */
final class OtherInstances {
    /** A longer list is cut. */
    static final int LISTED_MAX = 1_024;

    private static final long ASK_MILLIS = 1_000;

    /** A check-in that fails begins a search, which a starved machine can't afford. */
    static final long CHECK_IN_MILLIS = 3_000;

    /** For requests that start or stop a replica. */
    private static final long ORDER_MILLIS = 5_000;

    private final Loop loop;
    private final Platform platform;
    private final InstanceCalls calls;

    OtherInstances(Loop loop, Platform platform, InstanceCalls calls) {
        this.loop = loop;
        this.platform = platform;
        this.calls = calls;
    }

    /** An instance's response; elastic.proto explains the fields. */
    record Answer(
            Report report,
            boolean isDone,
            Verdict verdict,
            long againMillis,
            int copies,
            OptionalLong renewalAgeMillis,
            String pause,
            boolean isUnlisted) {}

    /** The answers of several instances, and why the rest gave none; both by endpoint. */
    record Answers(Map<String, Answer> answers, Map<String, Absence> problems) {
        Stream<Report> reports() {
            return answers.values().stream().map(Answer::report);
        }
    }

    /** The endpoints of all instances, which should include this one. */
    CompletableFuture<Set<String>> list() {
        return loop.platform(
                "endpoints",
                () -> platform.endpoints().stream()
                        .map(endpoint -> Endpoints.checked(String.valueOf(endpoint)))
                        .limit(LISTED_MAX)
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    /**
     * The listed instances that may follow a voter; empty if the list fails. An instance enters a directory only when it
     * listens, so one that refuses connections has crashed, and is not still starting.
     */
    CompletableFuture<Set<String>> listNewcomers(Predicate<String> isNewcomer) {
        return list().exceptionally(failure -> Set.of()).thenCompose(listed -> {
            Set<String> newcomers = listed.stream().filter(isNewcomer).collect(Collectors.toCollection(TreeSet::new));
            return ask(hasDirectory() ? newcomers : Set.of(), report -> {}).thenApply(asked -> {
                asked.problems().forEach((endpoint, why) -> {
                    if (why.reason() == Reason.NOBODY_LISTENS) {
                        newcomers.remove(endpoint);
                    }
                });
                return newcomers;
            });
        });
    }

    /** Whether the instances keep the list themselves. */
    boolean hasDirectory() {
        return platform instanceof Directory;
    }

    /** Only with a directory. */
    CompletableFuture<?> unlist(Collection<String> endpoints) {
        return loop.platform("remove", () -> {
            ((Directory) platform).remove(endpoints);
            return endpoints;
        });
    }

    Optional<Duration> trustedAfter() {
        return platform.trustedAfter();
    }

    Duration listAge() {
        return platform.listAge();
    }

    /** Never fails: a platform that does not answer proves nothing. */
    CompletableFuture<Platform.Fate> fateOf(MemberProcess process) {
        return loop.platform("fateOf", () -> platform.fateOf(process.identity()))
                .exceptionally(failure -> Platform.Fate.unknown(Loop.reason(failure)));
    }

    /** Never fails. */
    CompletableFuture<String> remedyFor(MemberProcess process) {
        return loop.platform("remedyFor", () -> platform.remedyFor(process.identity()))
                .exceptionally(Loop::reason);
    }

    CompletableFuture<Answer> checkIn(MemberId leader, Report own) {
        return send(
                leader.endpoint(),
                InstanceRequest.newBuilder().setCheckIn(Messages.of(own)).build());
    }

    CompletableFuture<Answer> send(String endpoint, InstanceRequest request) {
        long millis = request.hasSeal() || request.hasLead()
                ? ORDER_MILLIS
                : request.hasCheckIn() ? CHECK_IN_MILLIS : ASK_MILLIS;
        return loop.back(calls.call(endpoint, request, millis)
                .thenApply(response -> new Answer(
                        Messages.read(response.getReport()),
                        response.getDone(),
                        response.getVerdict(),
                        response.getAgainMillis(),
                        response.getCopies(),
                        response.hasRenewalAgeMillis()
                                ? OptionalLong.of(response.getRenewalAgeMillis())
                                : OptionalLong.empty(),
                        response.getPause(),
                        response.getUnlisted())));
    }

    /** Asks for reports, and passes each to the listener when it arrives. */
    CompletableFuture<Answers> ask(Collection<String> endpoints, Consumer<Report> listener) {
        return sendToAll(endpoints, InstanceRequest.getDefaultInstance(), listener);
    }

    /** Completes when all have answered or failed. */
    CompletableFuture<Answers> sendToAll(
            Collection<String> endpoints, InstanceRequest request, Consumer<Report> listener) {
        Answers all = new Answers(new TreeMap<>(), new TreeMap<>());
        CompletableFuture<?>[] each = endpoints.stream()
                .map(endpoint -> send(endpoint, request).handle((answer, failure) -> {
                    if (failure == null) {
                        all.answers.put(endpoint, answer);
                        listener.accept(answer.report);
                    } else {
                        all.problems.put(endpoint, Absence.of(failure));
                    }
                    return endpoint;
                }))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(each).thenApply(done -> all);
    }
}
