package io.whatnot.node.etcd.oracle;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.node.port.etcd.v3.CampaignRequest;
import io.whatnot.node.port.etcd.v3.CampaignResponse;
import io.whatnot.node.port.etcd.v3.LeaderKey;
import io.whatnot.node.port.etcd.v3.LeaderRequest;
import io.whatnot.node.port.etcd.v3.LockRequest;
import io.whatnot.node.port.etcd.v3.LockResponse;
import io.whatnot.node.port.etcd.v3.ProclaimRequest;
import io.whatnot.node.port.etcd.v3.ResignRequest;
import io.whatnot.node.port.etcd.v3.UnlockRequest;
import java.util.List;

/** Draws requests for one lock and one election. Each always has the same lease, so no request has to wait. */
final class TurnRequests {
    private static final ByteString LOCK = ByteString.copyFromUtf8("/lock");
    private static final ByteString ELECTION = ByteString.copyFromUtf8("election");
    private static final long LOCK_LEASE = 0xabc;
    private static final long ELECTION_LEASE = -5;

    private final Dice dice;
    private final Operands operands;
    private ByteString lockKey = ByteString.EMPTY;
    private LeaderKey leader = LeaderKey.getDefaultInstance();

    TurnRequests(Dice dice, Operands operands) {
        this.dice = dice;
        this.operands = operands;
    }

    void saw(Message reply) {
        if (reply instanceof LockResponse locked) {
            lockKey = locked.getKey();
        } else if (reply instanceof CampaignResponse elected) {
            leader = elected.getLeader();
        }
    }

    /** Requests to send one after the other. Whatnot would put the key of a holder that asks again, so the holder gives up first. */
    List<Request> next() {
        return switch (dice.below(8)) {
            case 0, 1 ->
                List.of(
                        Request.grpc(Method.UNLOCK, UnlockRequest.newBuilder().setKey(lockKey)),
                        Request.grpc(
                                Method.LOCK,
                                LockRequest.newBuilder().setName(LOCK).setLease(LOCK_LEASE)));
            case 2, 3 ->
                List.of(
                        Request.grpc(Method.RESIGN, ResignRequest.newBuilder().setLeader(leader)),
                        Request.grpc(
                                Method.CAMPAIGN,
                                CampaignRequest.newBuilder()
                                        .setName(ELECTION)
                                        .setLease(ELECTION_LEASE)
                                        .setValue(operands.value())));
            default -> List.of(other());
        };
    }

    private Request other() {
        return switch (dice.below(5)) {
            case 0 ->
                Request.grpc(
                        Method.UNLOCK, UnlockRequest.newBuilder().setKey(dice.oneIn(5) ? operands.key() : lockKey));
            case 1, 2 ->
                Request.grpc(
                        Method.PROCLAIM,
                        dice.oneIn(10)
                                ? ProclaimRequest.newBuilder()
                                : ProclaimRequest.newBuilder().setLeader(leader).setValue(operands.value()));
            case 3 ->
                Request.grpc(
                        Method.LEADER, LeaderRequest.newBuilder().setName(dice.oneIn(3) ? operands.key() : ELECTION));
            default ->
                Request.grpc(
                        Method.RESIGN,
                        dice.oneIn(10)
                                ? ResignRequest.newBuilder()
                                : ResignRequest.newBuilder().setLeader(leader));
        };
    }
}
