package io.whatnot.node.etcd.oracle;

import io.whatnot.node.port.etcd.v3.AlarmRequest;
import io.whatnot.node.port.etcd.v3.AuthenticateRequest;
import io.whatnot.node.port.etcd.v3.CompactionRequest;
import io.whatnot.node.port.etcd.v3.DeleteRangeRequest;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveRequest;
import io.whatnot.node.port.etcd.v3.LeaseLeasesRequest;
import io.whatnot.node.port.etcd.v3.LeaseRevokeRequest;
import io.whatnot.node.port.etcd.v3.LeaseTimeToLiveRequest;
import io.whatnot.node.port.etcd.v3.MemberListRequest;
import io.whatnot.node.port.etcd.v3.StatusRequest;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Mixes the requests of a run. A round has some hundred of them; then the events are compared, and the history may be compacted. */
final class Rounds {
    private static final int STEPS = 200;

    /** etcd serves watches of old revisions only every 100 ms. They begin early in a round, so that its end seldom waits. */
    private static final int STEPS_WITH_NEW_WATCHES = 120;

    private final Dice dice;
    private final Revisions revisions = new Revisions();
    private final Tally tally;
    private final Pair pair;
    private final Operands operands;
    private final LeaseRequests leases;
    private final KeyRequests keys;
    private final TurnRequests turns;
    private final Watches watches;

    /** Both servers must be new. */
    Rounds(long seed, Server etcd, Server whatnot, Tally tally) throws InterruptedException {
        this.tally = tally;
        dice = new Dice(seed);
        pair = new Pair(etcd, whatnot, revisions, tally);
        operands = new Operands(dice, revisions);
        leases = new LeaseRequests(dice);
        keys = new KeyRequests(dice, operands, leases);
        turns = new TurnRequests(dice, operands);
        watches = new Watches(dice, operands, pair, revisions, tally);
    }

    /** From now on, Whatnot's revisions have gaps. */
    NativeCommands connectNatively(String endpoints) {
        revisions.allowGaps();
        return new NativeCommands(dice, operands, pair, revisions, endpoints);
    }

    void play(@Nullable NativeCommands natives) throws InterruptedException {
        for (int step = 0; step < STEPS; step++) {
            if (step < STEPS_WITH_NEW_WATCHES && dice.oneIn(12)) {
                watches.create();
            } else if (natives != null && dice.oneIn(5)) {
                natives.sendOne();
                tally.sentNativeCommand();
            } else if (dice.oneIn(4)) {
                send(Stream.generate(this::read).limit(1 + dice.below(12)).toList());
            } else if (dice.oneIn(15)) {
                for (Request request : turns.next()) {
                    send(List.of(request));
                }
            } else {
                send(List.of(write()));
            }
        }
        if (dice.oneIn(100)) {
            pair.sendTogether(List.of(Request.grpc(Method.PUT, keys.largePut())));
            deleteAll();
        }
        watches.catchUp();
        if (revisions.compacted() == 0 || !dice.oneIn(4)) {
            compact();
        }
        if (dice.oneIn(4)) {
            deleteAll();
            operands.drawOtherKeys();
        }
    }

    /** A request that changes nothing. */
    private Request read() {
        int kind = dice.below(100);
        if (kind < 60) {
            return Request.grpc(Method.RANGE, keys.range());
        } else if (kind < 85) {
            return Request.grpc(Method.TXN, keys.txn(false));
        } else if (kind < 92) {
            return Request.grpc(
                    Method.TIME_TO_LIVE,
                    LeaseTimeToLiveRequest.newBuilder().setID(leases.idOrZero()).setKeys(!dice.oneIn(3)));
        } else if (kind < 96) {
            return Request.grpc(
                    Method.KEEP_ALIVE, LeaseKeepAliveRequest.newBuilder().setID(leases.idOrZero()));
        }
        return switch (dice.below(8)) {
            case 0 -> Request.grpc(Method.STATUS, StatusRequest.newBuilder());
            case 1 -> Request.grpc(Method.ALARM, AlarmRequest.newBuilder());
            case 2 ->
                Request.grpc(Method.MEMBERS, MemberListRequest.newBuilder().setLinearizable(dice.oneIn(2)));
            case 3 ->
                Request.grpc(
                        Method.AUTHENTICATE,
                        AuthenticateRequest.newBuilder().setName("user").setPassword("password"));
            case 4, 5 ->
                Request.grpc(Method.COMPACT, CompactionRequest.newBuilder().setRevision(refusedCompaction()));
            default -> Request.grpc(Method.LEASES, LeaseLeasesRequest.newBuilder());
        };
    }

    private long refusedCompaction() {
        long future = revisions.hasGaps() ? Revisions.FAR_FUTURE : revisions.current() + 1;
        return revisions.compacted() == 0
                ? future
                : dice.oneOf(future, revisions.compacted(), revisions.compacted() - 1, 0, -1);
    }

    private Request write() {
        int kind = dice.below(100);
        if (kind < 35) {
            return Request.grpc(Method.PUT, keys.put());
        } else if (kind < 42) {
            return Request.grpc(Method.DELETE, keys.delete());
        } else if (kind < 88) {
            return Request.grpc(Method.TXN, keys.txn(true));
        } else if (kind < 98) {
            return Request.grpc(Method.GRANT, leases.grant());
        }
        return Request.grpc(Method.REVOKE, LeaseRevokeRequest.newBuilder().setID(leases.idOrZero()));
    }

    private void compact() throws InterruptedException {
        long revision = Math.max(1, revisions.current() - dice.oneOf(0, 1, 5, 30, 100));
        var compaction = CompactionRequest.newBuilder().setRevision(revision).setPhysical(dice.oneIn(2));
        if (send(List.of(Request.grpc(Method.COMPACT, compaction))).get(0) instanceof Answer.Reply) {
            revisions.compactedAt(revision);
        }
    }

    private void deleteAll() throws InterruptedException {
        send(List.of(Request.grpc(
                Method.DELETE, DeleteRangeRequest.newBuilder().setKey(Span.ZERO).setRangeEnd(Span.ZERO))));
    }

    /** Sends a quarter of the requests as JSON. */
    private List<Answer> send(List<Request> requests) throws InterruptedException {
        List<Answer> answers = pair.sendTogether(requests.stream()
                .map(request -> dice.oneIn(4)
                        ? new Request(request.method(), request.message(), JsonStyle.draw(dice, request.method()))
                        : request)
                .toList());
        for (Answer answer : answers) {
            if (answer instanceof Answer.Reply reply) {
                keys.saw(reply.message());
                turns.saw(reply.message());
            }
        }
        return answers;
    }
}
