package io.whatnot.node.members.elastic.base;

import io.whatnot.core.embedded.Directory;
import io.whatnot.core.platform.Platform;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.members.elastic.seat.InstanceCalls;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceRequest;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceResponse;
import io.whatnot.node.raft.v1.ElasticMessages.TableCheck;
import io.whatnot.node.raft.v1.ElasticMessages.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The other instances: the platform's list of them, and requests to them. Futures complete on the loop. */
public final class OtherInstances {
    /** A longer list is cut. */
    public static final int LISTED_MAX = 1_024;

    /** How long a round waits for a report, unless answers are slow. */
    private static final long ASK_MILLIS = 1_000;

    /** A takeover distrusts what it has seen if its rounds are far apart. */
    private static final long ASK_MILLIS_MAX = 4_000;

    /** A check-in that fails begins a search, which a starved machine can't afford. */
    public static final long CHECK_IN_MILLIS = 3_000;

    /** For all other requests. */
    private static final long ANSWER_MILLIS = 5_000;

    /** Kubernetes' API is left alone for up to 12 s after it has refused a call. */
    private static final long LIST_OUTAGE_MILLIS = 15_000;

    /** Nobody can join while a directory is down, and a pool that was closed must not hold up a stop. */
    private static final long DIRECTORY_OUTAGE_MILLIS = 3_000;

    private final Loop loop;
    private final Platform platform;
    private final InstanceCalls calls;
    private final String ownEndpoint;
    private final RoundTrips roundTrips;
    private final @Nullable DirectoryView directory;

    /** The requests for reports that have no answer yet, by endpoint. */
    private final Map<String, Request> unanswered = new HashMap<>();

    private Set<String> newcomers = Set.of();
    private @Nullable Long listFailsSince;

    private record Request(CompletableFuture<Answer> answer, long sentAt) {}

    public OtherInstances(
            Loop loop, ThisInstance self, Platform platform, InstanceCalls calls, RandomGenerator random) {
        this.loop = loop;
        this.platform = platform;
        this.calls = calls;
        this.ownEndpoint = self.id().endpoint();
        this.roundTrips = self.roundTrips();
        this.directory = platform instanceof Directory own ? new DirectoryView(loop, self, own, calls, random) : null;
    }

    /** An instance's response; elastic.proto explains the fields. */
    public record Answer(
            Report report,
            boolean isDone,
            Verdict verdict,
            long againMillis,
            int copies,
            OptionalLong renewalAgeMillis,
            String pause,
            boolean isUnlisted,
            TableCheck tableCheck,
            int keysHash) {}

    /** The answers of several instances, and why the rest gave none; both by endpoint. */
    public record Answers(Map<String, Answer> answers, Map<String, Absence> problems) {
        public Stream<Report> reports() {
            return answers.values().stream().map(Answer::report);
        }
    }

    /** The endpoints of all instances, which should include this one. */
    public CompletableFuture<Set<String>> list() {
        if (directory != null) {
            return directory.enter().thenApply(entries -> new TreeSet<>(entries.keySet()));
        }
        return loop.platform(
                "endpoints",
                () -> platform.endpoints().stream()
                        .map(endpoint -> Endpoints.checked(String.valueOf(endpoint)))
                        .limit(LISTED_MAX)
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    /**
     * The listed instances that may follow a voter. Never fails. While the list does, nothing is known at first, and later the last
     * result stands.
     */
    public CompletableFuture<Optional<Set<String>>> listNewcomers(Predicate<String> isNewcomer) {
        long askedAt = loop.now();
        return list().thenCompose(listed -> withoutCrashed(
                        listed.stream().filter(isNewcomer).collect(Collectors.toCollection(TreeSet::new))))
                .handle((found, failure) -> {
                    if (failure == null) {
                        listFailsSince = null;
                        newcomers = found;
                        return Optional.of(found);
                    }
                    listFailsSince = listFailsSince == null ? askedAt : listFailsSince;
                    return loop.now() - listFailsSince
                                    < (directory == null ? LIST_OUTAGE_MILLIS : DIRECTORY_OUTAGE_MILLIS)
                            ? Optional.empty()
                            : Optional.of(newcomers.stream()
                                    .filter(isNewcomer)
                                    .collect(Collectors.toCollection(TreeSet::new)));
                });
    }

    /** An instance enters a directory only when it listens, so one that refuses connections is not still starting. */
    private CompletableFuture<Set<String>> withoutCrashed(Set<String> listed) {
        return ask(directory == null ? Set.of() : listed, report -> {}).thenApply(asked -> {
            asked.problems().forEach((endpoint, why) -> {
                if (!why.mayBeAlive()) {
                    listed.remove(endpoint);
                }
            });
            return listed;
        });
    }

    /** Empty unless the instances keep the list themselves. */
    public Optional<DirectoryView> directory() {
        return Optional.ofNullable(directory);
    }

    public Optional<Duration> trustedAfter() {
        return platform.trustedAfter();
    }

    public Duration listAge() {
        return platform.listAge();
    }

    /** Never fails: a platform that does not answer proves nothing. */
    public CompletableFuture<Platform.Fate> fateOf(MemberProcess process) {
        return loop.platform("fateOf", () -> platform.fateOf(process.identity()))
                .exceptionally(failure -> Platform.Fate.unknown(Loop.reason(failure)));
    }

    /** Never fails. */
    public CompletableFuture<String> remedyFor(MemberProcess process) {
        return loop.platform("remedyFor", () -> platform.remedyFor(process.identity()))
                .exceptionally(Loop::reason);
    }

    public CompletableFuture<Answer> checkIn(MemberId leader, Report own) {
        return send(
                leader.endpoint(),
                InstanceRequest.newBuilder()
                        .setCheckIn(Messages.of(own))
                        .setPeerPort(calls.peerPorts().of(own.endpoint()))
                        .build());
    }

    public CompletableFuture<Answer> send(String endpoint, InstanceRequest request) {
        long sentAt = loop.now();
        long millis = roundTrips.patience(request.hasCheckIn() ? CHECK_IN_MILLIS : ANSWER_MILLIS);
        return loop.back(calls.call(endpoint, request, millis)).thenApply(response -> {
            if (!request.hasSeal() && !request.hasLead()) {
                roundTrips.answered(sentAt);
            }
            return read(response);
        });
    }

    private Answer read(InstanceResponse response) {
        Report report = Messages.read(response.getReport());
        if (response.getVerdict() != Verdict.VERDICT_NONE) {
            for (MemberId member : report.status().membership().members()) {
                if (!member.endpoint().equals(ownEndpoint)) {
                    calls.peerPorts().set(member.endpoint(), response.getPeerPortsOrDefault(member.endpoint(), 0));
                }
            }
        }
        return new Answer(
                report,
                response.getDone(),
                response.getVerdict(),
                response.getAgainMillis(),
                response.getCopies(),
                response.hasRenewalAgeMillis() ? OptionalLong.of(response.getRenewalAgeMillis()) : OptionalLong.empty(),
                response.getPause(),
                response.getUnlisted(),
                response.getTableCheck(),
                response.getKeysHash());
    }

    /**
     * Asks for reports. An instance that still owes one is not asked again, and gets no more time.
     *
     * @param listener gets each report when it arrives, also after the future has completed
     */
    public CompletableFuture<Answers> ask(Collection<String> endpoints, Consumer<Report> listener) {
        Answers all = new Answers(new TreeMap<>(), new TreeMap<>());
        return whenAll(endpoints, all, endpoint -> {
            Request request = requestTo(endpoint);
            request.answer.thenAccept(answer -> {
                if (doubt(answer) == null) {
                    listener.accept(answer.report);
                }
            });
            return inTime(request).thenAccept(answer -> {
                Absence doubt = doubt(answer);
                if (doubt == null) {
                    all.answers.put(endpoint, answer);
                } else {
                    all.problems.put(endpoint, doubt);
                }
            });
        });
    }

    /** Like {@link #ask}, but each instance gets a new request and its full time. */
    public CompletableFuture<Answers> askAfresh(Collection<String> endpoints) {
        endpoints.forEach(unanswered::remove);
        return ask(endpoints, report -> {});
    }

    private @Nullable Absence doubt(Answer answer) {
        return directory == null ? null : directory.doubt(answer.report, answer.tableCheck);
    }

    private Request requestTo(String endpoint) {
        Request open = unanswered.get(endpoint);
        if (open != null && loop.now() - open.sentAt < roundTrips.patience(ANSWER_MILLIS)) {
            return open;
        }
        InstanceRequest.Builder message = InstanceRequest.newBuilder();
        directory().map(DirectoryView::introduction).ifPresent(message::setIntroduction);
        Request request = new Request(send(endpoint, message.build()), loop.now());
        unanswered.put(endpoint, request);
        request.answer.whenComplete((answer, failure) -> unanswered.remove(endpoint, request));
        return request;
    }

    private CompletableFuture<Answer> inTime(Request request) {
        long millis = Math.min(ASK_MILLIS_MAX, roundTrips.patience(ASK_MILLIS));
        CompletableFuture<Answer> answer = request.answer.copy();
        Scheduler.Timer limit = loop.after(
                Math.max(0, request.sentAt + millis - loop.now()),
                () -> answer.completeExceptionally(new IOException("it did not answer within " + millis + " ms")));
        return answer.whenComplete((done, failure) -> limit.cancel());
    }

    /** Completes when all have answered or failed. */
    public CompletableFuture<Answers> sendToAll(Collection<String> endpoints, InstanceRequest request) {
        Answers all = new Answers(new TreeMap<>(), new TreeMap<>());
        return whenAll(
                endpoints,
                all,
                endpoint -> send(endpoint, request).thenAccept(answer -> all.answers.put(endpoint, answer)));
    }

    private CompletableFuture<Answers> whenAll(
            Collection<String> endpoints, Answers all, Function<String, CompletableFuture<?>> call) {
        CompletableFuture<?>[] each = endpoints.stream()
                .map(endpoint -> call.apply(endpoint).handle((done, failure) -> {
                    if (failure != null) {
                        all.problems.put(endpoint, Absence.of(failure, directory != null && directory.hasKeys()));
                    }
                    return endpoint;
                }))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(each).thenApply(done -> all);
    }
}
