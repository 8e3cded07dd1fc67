package io.whatnot.node.members.elastic;

import io.whatnot.core.embedded.Directory;
import io.whatnot.core.platform.Platform;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.Messages;
import io.whatnot.node.members.elastic.base.OtherInstances;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.RoundTrips;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.changes.Controller;
import io.whatnot.node.members.elastic.search.NonceChecks;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.PeerPorts;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceRequest;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceResponse;
import io.whatnot.node.raft.v1.ElasticMessages.LeadRequest;
import io.whatnot.node.raft.v1.ElasticMessages.SealRequest;
import io.whatnot.node.raft.v1.ElasticMessages.TableCheck;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers the requests of the other instances on the loop. It sheds those that a busy loop would answer too late. */
final class IncomingRequests {
    private static final int QUEUED_MAX = 2 * OtherInstances.LISTED_MAX;
    /** No caller waits for longer. */
    private static final long EXPIRED_MILLIS = 2 * RoundTrips.MILLIS_MAX;

    private final Loop loop;
    private final ThisInstance self;
    private final PeerPorts peerPorts;
    private final @Nullable NonceChecks nonces;
    private final Supplier<Optional<Controller>> controller;

    private final AtomicInteger queued = new AtomicInteger();
    private boolean isClosed;

    IncomingRequests(
            Loop loop,
            ThisInstance self,
            Platform platform,
            PeerPorts peerPorts,
            Supplier<Optional<Controller>> controller) {
        this.loop = loop;
        this.self = self;
        this.peerPorts = peerPorts;
        this.nonces = platform instanceof Directory directory ? new NonceChecks(loop, self, directory) : null;
        this.controller = controller;
    }

    /** For any thread. */
    CompletableFuture<InstanceResponse> answer(InstanceRequest request) {
        if (queued.get() >= QUEUED_MAX) {
            return CompletableFuture.failedFuture(overloaded());
        }
        queued.incrementAndGet();
        return CompletableFuture.completedFuture(loop.now())
                .thenComposeAsync(
                        arrivedAt -> {
                            queued.decrementAndGet();
                            if (loop.now() - arrivedAt >= EXPIRED_MILLIS) {
                                throw overloaded();
                            }
                            return nonces == null || !request.hasIntroduction()
                                    ? CompletableFuture.completedFuture(execute(request, TableCheck.TABLE_CHECK_NONE))
                                    : nonces.of(request.getIntroduction()).thenApply(check -> execute(request, check));
                        },
                        loop);
    }

    private static RejectedExecutionException overloaded() {
        return new RejectedExecutionException("this instance is overloaded");
    }

    private InstanceResponse execute(InstanceRequest request, TableCheck check) {
        if (isClosed) {
            throw new IllegalStateException("this instance is stopping");
        }
        InstanceResponse.Builder response = InstanceResponse.newBuilder().setTableCheck(check);
        switch (request.getKindCase()) {
            case CHECK_IN -> controller.get().ifPresent(leader -> checkIn(leader, request, response));
            case SEAL -> {
                SealRequest seal = request.getSeal();
                Generation ending = seal.hasGeneration() ? Messages.read(seal.getGeneration()) : null;
                response.setDone(self.seal(ending, seal.getBallot(), seal.getTopRevision()));
            }
            case LEAD -> {
                LeadRequest lead = request.getLead();
                response.setDone(self.lead(
                        Messages.read(lead.getHeir()), Messages.read(lead.getGeneration()), lead.getBallot()));
            }
            case KIND_NOT_SET -> {}
        }
        return response.setReport(Messages.of(self.report())).build();
    }

    private void checkIn(Controller leader, InstanceRequest request, InstanceResponse.Builder response) {
        Report report = Messages.read(request.getCheckIn());
        peerPorts.set(report.endpoint(), request.getPeerPort());
        leader.answer(report, response);
        for (MemberId member : self.status().membership().members()) {
            int port = peerPorts.of(member.endpoint());
            if (port != 0) {
                response.putPeerPorts(member.endpoint(), port);
            }
        }
    }

    void close() {
        isClosed = true;
    }
}
