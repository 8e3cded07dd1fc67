package io.whatnot.node.members.elastic.base;

import io.whatnot.core.embedded.Directory;
import io.whatnot.core.platform.Platform;
import io.whatnot.core.wire.StreamFailure.Reason;
import io.whatnot.node.members.elastic.seat.InstanceCalls;
import io.whatnot.node.raft.v1.ElasticMessages.Introduction;
import io.whatnot.node.raft.v1.ElasticMessages.TableCheck;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What this instance knows of its {@link Directory}, and whether another instance uses the same. A copy of a table may share the secret, and has
 * the addresses of the original. So an instance believes a cluster only when that has found a nonce which it has just written.
 */
public final class DirectoryView {
    private final Loop loop;
    private final ThisInstance self;
    private final Directory directory;
    private final InstanceCalls calls;
    private final RandomGenerator random;

    private long nonce;
    private long writtenNonce;

    private @Nullable Long listedSince;

    DirectoryView(Loop loop, ThisInstance self, Directory directory, InstanceCalls calls, RandomGenerator random) {
        this.loop = loop;
        this.self = self;
        this.directory = directory;
        this.calls = calls;
        this.random = random;
    }

    /** A copy may have all earlier nonces. */
    public void drawNonce() {
        nonce = random.nextLong() | 1;
        writtenNonce = 0;
    }

    /** Enters this instance. Completes with the entries by endpoint. */
    public CompletableFuture<Map<String, Directory.Entry>> enter() {
        long sent = nonce;
        boolean isOutsider = self.isOutsider();
        return loop.platform("endpoints", () -> directory.enter(sent, isOutsider))
                .whenComplete((listing, failure) -> {
                    if (failure == null) {
                        entered(sent, listing);
                    } else {
                        listedSince = null;
                    }
                })
                .thenApply(Directory.Listing::entries);
    }

    private void entered(long sent, Directory.Listing listing) {
        writtenNonce = sent;
        if (listedSince == null || listing.wasMissing()) {
            listedSince = loop.now();
        }
        listing.entries().forEach((endpoint, entry) -> calls.peerPorts().set(endpoint, entry.peerPort()));
    }

    /** For how long the directory has worked, and has kept this instance's entry. */
    public long intactMillis() {
        return listedSince == null ? 0 : loop.now() - listedSince;
    }

    public CompletableFuture<?> remove(Collection<String> endpoints) {
        return loop.platform("remove", () -> {
            directory.remove(endpoints);
            return endpoints;
        });
    }

    /** See {@link Directory#hasNoClientsBut}. */
    public CompletableFuture<Boolean> hasNoClientsBut(List<Platform.Identity> processes) {
        return loop.platform("hasNoClientsBut", () -> directory.hasNoClientsBut(processes));
    }

    /** See {@link Directory#adviceOnWait}. */
    public String adviceOnWait() {
        return directory.adviceOnWait();
    }

    boolean hasKeys() {
        return directory.secret() != null;
    }

    /** See {@link Directory#keysHash}. */
    public int keysHash() {
        return directory.keysHash();
    }

    /**
     * The leader has answered a check-in. An instance reads keys before it needs them, so that an election works without the
     * directory: a member needs those of all instances, and the others those of the members.
     */
    public void heard(OtherInstances.Answer answer) {
        directory.followKeys(
                self.replica() == Report.Replica.NONE
                        ? answer.report().status().membership().members().hashCode()
                        : answer.keysHash());
    }

    Introduction introduction() {
        Introduction.Builder message =
                Introduction.newBuilder().setEndpoint(self.id().endpoint()).setNonce(writtenNonce);
        Optional.ofNullable(self.generation()).map(Messages::of).ifPresent(message::setGeneration);
        return message.build();
    }

    /** Why the answer to an introduction must not count; null if it does. An instance that knows no cluster can lead into none. */
    @Nullable
    Absence doubt(Report other, TableCheck check) {
        if (other.generation() == null || self.knows(other)) {
            return null;
        }
        String why = switch (check) {
            case TABLE_CHECK_SAME -> "";
            case TABLE_CHECK_OTHER ->
                "it runs, but uses another database or directory, of which this one seems to be a copy";
            case TABLE_CHECK_OPEN, UNRECOGNIZED ->
                "it runs, but has not found this instance among its peers yet. If that lasts, check that it reaches its database or directory";
            case TABLE_CHECK_NONE -> "it runs, but finds its peers in another way than this instance";
        };
        return why.isEmpty() ? null : new Absence(Reason.OTHER, why, other, check == TableCheck.TABLE_CHECK_OTHER);
    }
}
