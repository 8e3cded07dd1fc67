package io.whatnot.client.internal.recipe;

import io.whatnot.client.Leadership;
import io.whatnot.client.LeaseRequest.LeaseTask;
import io.whatnot.client.Namespace;
import io.whatnot.client.WatchRequest;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.client.internal.watch.ClosableListener;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Token;
import io.whatnot.core.model.WatchEvent;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A leader election in which the holder of the lease on the path is the leader. The label of its request has a candidate's value. */
public record Election(
        RecipeContext recipes, Namespace namespace, AbsolutePath path, Supplier<CompletableFuture<Result.Locks>> locks)
        implements Leadership {
    private static final String LABEL = "leader";
    private static final String BEFORE_VALUE = LABEL + ": ";
    private static final int VALUE_MAX = LeaseCommand.LABEL_MAX - BEFORE_VALUE.length();

    @Override
    public Candidacy run(String value, LeaseTask body) {
        if (Objects.requireNonNull(value, "value must not be null").length() > VALUE_MAX) {
            throw new IllegalArgumentException(
                    "the value of a candidate has " + value.length() + " characters, but may have at most " + VALUE_MAX
                            + ". Put more into an element, under the leader's lease");
        }
        if (value.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "the value of a candidate has a line break or another control character; remove it");
        }
        String label = value.isEmpty() ? LABEL : BEFORE_VALUE + value;
        return Candidate.start(recipes, namespace, path, label, Objects.requireNonNull(body, "body must not be null"));
    }

    @Override
    public Optional<Actor> leader() throws InterruptedException {
        return participants().stream()
                .filter(Participant::isLeader)
                .map(Participant::client)
                .findFirst();
    }

    @Override
    public List<Participant> participants() throws InterruptedException {
        return Errors.await(read());
    }

    @Override
    public CompletableFuture<List<Participant>> participantsAsync() {
        return ClientFuture.of(read(), recipes.client.callbacks());
    }

    private CompletableFuture<List<Participant>> read() {
        return locks.get()
                .thenApply(all -> Stream.concat(
                                all.held().stream(), all.waiting().stream().map(Result.Waiting::request))
                        .filter(lease -> isOfElection(lease.target()))
                        .map(lease -> participant(lease.holder(), lease.label(), !lease.waiting()))
                        .toList());
    }

    private boolean isOfElection(@Nullable Target target) {
        return target != null && target.path().equals(path) && target.scope() == Scope.ELEMENT;
    }

    private static Participant participant(Actor client, String label, boolean isLeader) {
        return new Participant(
                client, label.startsWith(BEFORE_VALUE) ? label.substring(BEFORE_VALUE.length()) : "", isLeader);
    }

    @Override
    public WatchSubscription onLeader(Consumer<Optional<Participant>> listener) throws InterruptedException {
        return watch().start(new Follower(listener));
    }

    @Override
    public WatchSubscription onLeaderInBackground(Consumer<Optional<Participant>> listener) {
        return watch().startInBackground(new Follower(listener));
    }

    private WatchRequest watch() {
        return namespace
                .watch(path.toString())
                .changes(Change.LOCKED, Change.UNLOCKED)
                .initialState();
    }

    private final class Follower implements ClosableListener {
        private final Consumer<Optional<Participant>> listener;
        private Optional<WatchEvent> grant = Optional.empty();

        /** The token of the leader that the listener knows; 0 for none, and -1 before the first call. */
        private long told = -1;

        Follower(Consumer<Optional<Participant>> listener) {
            this.listener = Objects.requireNonNull(listener, "listener must not be null");
        }

        @Override
        public void initialState(Revision at, List<ElementView> elements) {
            grant = Optional.empty();
        }

        @Override
        public void events(Revision at, List<WatchEvent> events) {
            for (WatchEvent event : events) {
                if (isOfElection(event.target())) {
                    grant = event.change() == Change.LOCKED ? Optional.of(event) : Optional.empty();
                }
            }
            tell();
        }

        @Override
        public void stateEnded() {
            tell();
        }

        @Override
        public void clientClosed(WhatnotException why) {} // no thread waits for it

        private void tell() {
            long token = grant.map(WatchEvent::token).map(Token::value).orElse(0L);
            if (token != told) {
                told = token;
                listener.accept(grant.map(event -> participant(event.actor(), event.note(), true)));
            }
        }
    }

    @Override
    public String toString() {
        return "leadership at " + path;
    }
}
