package io.whatnot.node.port.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyOperation.Branch;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.call.EtcdMethod.Shape;
import io.whatnot.node.port.etcd.v3.CampaignRequest;
import io.whatnot.node.port.etcd.v3.CampaignResponse;
import io.whatnot.node.port.etcd.v3.LeaderKey;
import io.whatnot.node.port.etcd.v3.LeaderRequest;
import io.whatnot.node.port.etcd.v3.LeaderResponse;
import io.whatnot.node.port.etcd.v3.ProclaimRequest;
import io.whatnot.node.port.etcd.v3.ProclaimResponse;
import io.whatnot.node.port.etcd.v3.ResignRequest;
import io.whatnot.node.port.etcd.v3.ResignResponse;
import io.whatnot.node.port.etcd.v3.ResponseHeader;
import java.util.List;
import java.util.function.LongConsumer;

/** etcd's Election service. The leader of an election is the client whose key has the turn in its {@linkplain Queues queue}. */
final class ElectionMethods {
    private static final String SERVICE = "v3electionpb.Election/";

    private final Queues queues;
    private final Headers headers;

    ElectionMethods(Queues queues, Headers headers) {
        this.queues = queues;
        this.headers = headers;
    }

    List<EtcdMethod<?>> all() {
        return List.of(
                new EtcdMethod<>(
                        SERVICE + "Campaign",
                        List.of("/election/campaign"),
                        CampaignRequest.getDefaultInstance(),
                        CampaignResponse.getDefaultInstance(),
                        Shape.UNARY,
                        true,
                        call -> Contender.serve(call, queues, this::campaign)),
                Unary.of(
                        SERVICE + "Proclaim",
                        "/election/proclaim",
                        ProclaimRequest.getDefaultInstance(),
                        ProclaimResponse.getDefaultInstance(),
                        this::proclaim),
                Unary.of(
                        SERVICE + "Resign",
                        "/election/resign",
                        ResignRequest.getDefaultInstance(),
                        ResignResponse.getDefaultInstance(),
                        this::resign),
                Unary.of(
                        SERVICE + "Leader",
                        "/election/leader",
                        LeaderRequest.getDefaultInstance(),
                        LeaderResponse.getDefaultInstance(),
                        this::leader),
                new EtcdMethod<>(
                        SERVICE + "Observe",
                        List.of("/election/observe"),
                        LeaderRequest.getDefaultInstance(),
                        LeaderResponse.getDefaultInstance(),
                        Shape.REPLIES_STREAM,
                        true,
                        call -> new ObserveCall(call, queues, this::leaderResponse)));
    }

    private Contender.Wish campaign(CampaignRequest request) {
        Contender.Turn elected = (key, revision) -> CampaignResponse.newBuilder()
                .setHeader(headers.at(key.modRevision())) // etcd answers with the revision of the put
                .setLeader(LeaderKey.newBuilder()
                        .setName(request.getName())
                        .setKey(ByteString.copyFrom(key.key().array()))
                        .setRev(key.createRevision())
                        .setLease(key.lease()))
                .build();
        return new Contender.Wish(
                request.getName(), request.getLease(), request.getValue(), elected, EtcdErrors.NOT_ELECTED);
    }

    private void proclaim(EtcdCall call, ProclaimRequest request) throws BadRequest {
        Key key = keyOf(request, request.hasLeader(), request.getLeader());
        LongConsumer proclaim = lease -> {
            KeyOperation put = KeyOperation.Put.of(key, KvRequests.value(request.getValue()), lease);
            queues.run(call, ifStillThere(key, request.getLeader(), put), done -> {
                if (((KeyResult.Branched) done.result()).conditionsHeld()) {
                    call.reply(ProclaimResponse.newBuilder()
                            .setHeader(headers.at(done.revision()))
                            .build());
                } else {
                    call.fail(EtcdErrors.NOT_ELECTED);
                }
            });
        };
        queues.withLease(call, request.getLeader().getLease(), proclaim, call::fail);
    }

    private void resign(EtcdCall call, ResignRequest request) throws BadRequest {
        Key key = keyOf(request, request.hasLeader(), request.getLeader());
        queues.run(
                call,
                ifStillThere(key, request.getLeader(), new KeyOperation.Delete(KeyRange.of(key), false)),
                done -> call.reply(ResignResponse.newBuilder()
                        .setHeader(headers.at(done.revision()))
                        .build()));
    }

    private static Key keyOf(Message request, boolean hasLeader, LeaderKey leader) throws BadRequest {
        if (!hasLeader) {
            throw new BadRequest(EtcdErrors.NO_LEADER_KEY);
        }
        KvRequests.requireSmall(request);
        return Queues.named(leader.getKey());
    }

    private static Branch ifStillThere(Key key, LeaderKey leader, KeyOperation operation) {
        KeyComparison isSameKey = KeyComparison.of(
                key, KeyComparison.Field.CREATE_REVISION, KeyComparison.Relation.EQUAL, leader.getRev());
        return new Branch(List.of(isSameKey), List.of(operation), List.of());
    }

    private void leader(EtcdCall call, LeaderRequest request) {
        queues.run(call, Queues.first(Queues.range(request.getName()), KeyOperation.Content.ALL), read -> {
            KeyRecord leader = Queues.found(read.result());
            if (leader == null) {
                call.fail(EtcdErrors.NOBODY_ELECTED);
            } else {
                call.reply(leaderResponse(leader, read.revision()));
            }
        });
    }

    private ByteString leaderResponse(KeyRecord leader, long revision) {
        ResponseHeader header = headers.at(revision);
        return Fields.encode(
                (record, fields) -> {
                    fields.message(LeaderResponse.HEADER_FIELD_NUMBER, header);
                    fields.message(LeaderResponse.KV_FIELD_NUMBER, Layouts::keyValue, record);
                },
                leader);
    }
}
