package io.whatnot.node.port.etcd;

import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.engine.keys.KeyStatus;
import io.whatnot.core.grpc.Code;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.port.EtcdMember;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.v3.AlarmRequest;
import io.whatnot.node.port.etcd.v3.AlarmResponse;
import io.whatnot.node.port.etcd.v3.AlarmType;
import io.whatnot.node.port.etcd.v3.DefragmentRequest;
import io.whatnot.node.port.etcd.v3.DefragmentResponse;
import io.whatnot.node.port.etcd.v3.Member;
import io.whatnot.node.port.etcd.v3.MemberListRequest;
import io.whatnot.node.port.etcd.v3.MemberListResponse;
import io.whatnot.node.port.etcd.v3.StatusRequest;
import io.whatnot.node.port.etcd.v3.StatusResponse;
import java.util.List;
import java.util.function.Supplier;

/** What we serve of etcd's Cluster and Maintenance services. The node answers from its own knowledge, also without a leader. */
final class ClusterMethods {
    private static final String MAINTENANCE = "etcdserverpb.Maintenance/";

    private final KeyService keys;
    private final Headers headers;
    private final Supplier<List<EtcdMember>> members;
    private final Gatekeeper gatekeeper;

    ClusterMethods(KeyService keys, Headers headers, Supplier<List<EtcdMember>> members, Gatekeeper gatekeeper) {
        this.keys = keys;
        this.headers = headers;
        this.members = members;
        this.gatekeeper = gatekeeper;
    }

    List<EtcdMethod<?>> all() {
        return List.of(
                // Patroni lists the members before it logs in.
                Unary.of(
                                "etcdserverpb.Cluster/MemberList",
                                "/cluster/member/list",
                                MemberListRequest.getDefaultInstance(),
                                MemberListResponse.getDefaultInstance(),
                                (call, request) -> memberList(call))
                        .withoutCredentials(),
                Unary.of(
                        MAINTENANCE + "Status",
                        "/maintenance/status",
                        StatusRequest.getDefaultInstance(),
                        StatusResponse.getDefaultInstance(),
                        (call, request) -> status(call)),
                Unary.of(
                        MAINTENANCE + "Alarm",
                        "/maintenance/alarm",
                        AlarmRequest.getDefaultInstance(),
                        AlarmResponse.getDefaultInstance(),
                        this::alarm),
                // Keys are in memory, so there is no file to defragment.
                Unary.of(
                        MAINTENANCE + "Defragment",
                        "/maintenance/defragment",
                        DefragmentRequest.getDefaultInstance(),
                        DefragmentResponse.getDefaultInstance(),
                        (call, request) -> call.reply(DefragmentResponse.getDefaultInstance())));
    }

    private void memberList(EtcdCall call) {
        boolean isStranger = gatekeeper.isOn() && call.caller().peer().user().isEmpty();
        List<EtcdMember> all = members.get();
        String scheme = all.stream().anyMatch(member -> member.url().startsWith("https:")) ? "https://" : "http://";
        MemberListResponse.Builder list = MemberListResponse.newBuilder().setHeader(headers.at(0));
        for (EtcdMember member : all) {
            Member.Builder listed = list.addMembersBuilder()
                    .setID(Headers.id(member.name()))
                    .setName(member.name())
                    .setIsLearner(member.isLearner());
            if (!member.url().isEmpty()) {
                listed.addClientURLs(member.url());
            }
            if (!isStranger) {
                listed.addPeerURLs(scheme + member.raft());
            }
        }
        call.reply(list.build());
    }

    private void status(EtcdCall call) {
        KeyStatus known = keys.status();
        long bytes = Math.max(1, known.bytes()); // etcdctl divides by it
        StatusResponse.Builder status = StatusResponse.newBuilder()
                .setHeader(headers.at(known.revision()))
                .setVersion(EtcdMethods.VERSION)
                .setDbSize(bytes)
                .setDbSizeInUse(bytes)
                .setRaftTerm(known.term())
                .setRaftIndex(known.appliedIndex())
                .setRaftAppliedIndex(known.appliedIndex());
        for (EtcdMember member : members.get()) {
            long id = Headers.id(member.name());
            if (!known.leader().isEmpty() && member.client().equals(known.leader())) {
                status.setLeader(id);
            }
            if (id == headers.memberId()) {
                status.setIsLearner(member.isLearner());
            }
        }
        if (known.leader().isEmpty()) {
            status.addErrors(EtcdError.NO_LEADER.text());
        }
        if (known.isFull()) {
            status.addErrors("memberID:" + headers.memberId() + " alarm:NOSPACE ");
        }
        call.reply(status.build());
    }

    private void alarm(EtcdCall call, AlarmRequest request) {
        if (request.getAction() != AlarmRequest.AlarmAction.GET) {
            call.fail(new EtcdError(
                    Code.UNIMPLEMENTED,
                    "Whatnot's alarms can't be set or disarmed. NOSPACE ends by itself when there is room again:"
                            + " delete keys, or give the nodes more heap (-Xmx). See \"whatnot status\""));
            return;
        }
        KeyStatus known = keys.status();
        AlarmResponse.Builder alarms = AlarmResponse.newBuilder().setHeader(headers.at(known.revision()));
        if (known.isFull() && (request.getAlarm() == AlarmType.NONE || request.getAlarm() == AlarmType.NOSPACE)) {
            alarms.addAlarmsBuilder().setMemberID(headers.memberId()).setAlarm(AlarmType.NOSPACE);
        }
        call.reply(alarms.build());
    }
}
