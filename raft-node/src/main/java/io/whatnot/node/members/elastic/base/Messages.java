package io.whatnot.node.members.elastic.base;

import io.whatnot.core.engine.base.ReplicatedLog.SessionKey;
import io.whatnot.core.model.Secret;
import io.whatnot.core.platform.Platform;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Membership;
import io.whatnot.node.members.elastic.seat.Seat;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceReport;
import io.whatnot.node.raft.v1.ElasticMessages.InstanceRun;
import io.whatnot.node.raft.v1.ElasticMessages.LeaveTimes;
import io.whatnot.node.raft.v1.ElasticMessages.Member;
import io.whatnot.node.raft.v1.ElasticMessages.RaftGeneration;
import io.whatnot.node.raft.v1.ElasticMessages.ReplicaState;
import io.whatnot.node.raft.v1.ElasticMessages.SessionSecret;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Converts to and from elastic.proto. Readers throw an {@link IllegalArgumentException} for invalid values. */
public final class Messages {
    private Messages() {}

    public static InstanceReport of(Report report) {
        Seat.Status status = report.status();
        InstanceReport.Builder message = InstanceReport.newBuilder()
                .setRun(of(report.process()))
                .setService(report.service())
                .setReplica(
                        switch (report.replica()) {
                            case NONE -> ReplicaState.REPLICA_STATE_NONE;
                            case RUNNING -> ReplicaState.REPLICA_STATE_RUNNING;
                            case SEALED -> ReplicaState.REPLICA_STATE_SEALED;
                        })
                .setTerm(status.term())
                .setServes(status.serves())
                .addAllVoters(of(status.membership().voters()))
                .addAllOldVoters(of(status.membership().oldVoters()))
                .addAllLearners(of(status.membership().learners()))
                .setLastTerm(status.lastTerm())
                .setLastIndex(status.lastIndex())
                .setAppliedIndex(status.appliedIndex())
                .setLevelMax(report.levelMax())
                .setLeaving(report.isLeaving())
                .setWilling(report.isWilling())
                .setBallot(report.ballot())
                .setTopRevision(report.topRevision())
                .setLevel(status.level())
                .setStateBytes(status.stateBytes())
                .setHasRoom(status.hasRoom())
                .setStrained(report.isStrained())
                .setObstacle(report.obstacle())
                .setRoundTripMillis((int) report.roundTripMillis())
                .setLeaseEpoch(report.leaseEpoch())
                .setLacksRecord(report.lacksRecord());
        Optional.ofNullable(report.leaveTimes())
                .ifPresent(times -> message.setLeaveTimes(LeaveTimes.newBuilder()
                        .setPatienceMillis(times.patienceMillis())
                        .setLeftMillis(times.leftMillis())));
        Optional.ofNullable(report.session())
                .map(SessionKey::secret)
                .ifPresent(secret -> message.setSession(
                        SessionSecret.newBuilder().setHigh(secret.high()).setLow(secret.low())));
        Optional.ofNullable(report.generation()).map(Messages::of).ifPresent(message::setGeneration);
        Optional.ofNullable(status.leader()).map(Messages::of).ifPresent(message::setLeader);
        Optional.ofNullable(report.contact()).map(Messages::of).ifPresent(message::setContact);
        return message.build();
    }

    public static Report read(InstanceReport message) {
        Membership membership = new Membership(
                read(message.getVotersList()), read(message.getOldVotersList()), read(message.getLearnersList()));
        Seat.Status status = new Seat.Status(
                message.getTerm(),
                message.hasLeader() ? read(message.getLeader()) : null,
                message.getServes(),
                false,
                membership,
                message.getLastTerm(),
                message.getLastIndex(),
                message.getAppliedIndex(),
                message.getLevel(),
                message.getStateBytes(),
                message.getHasRoom(),
                false);
        LeaveTimes times = message.getLeaveTimes();
        SessionSecret secret = message.getSession();
        return new Report(
                read(message.getRun()),
                message.getService(),
                message.hasGeneration() ? read(message.getGeneration()) : null,
                switch (message.getReplica()) {
                    case REPLICA_STATE_NONE -> Report.Replica.NONE;
                    case REPLICA_STATE_RUNNING -> Report.Replica.RUNNING;
                    case REPLICA_STATE_SEALED -> Report.Replica.SEALED;
                    case UNRECOGNIZED -> throw new IllegalArgumentException("its replica has an unknown state");
                },
                status,
                message.hasContact() ? read(message.getContact()) : null,
                message.getLevelMax(),
                message.getLeaving(),
                message.getWilling(),
                message.getBallot(),
                message.getTopRevision(),
                message.hasLeaveTimes()
                        ? new Report.LeaveTimes(times.getPatienceMillis(), times.getLeftMillis())
                        : null,
                message.getStrained(),
                message.getObstacle(),
                message.hasSession() ? new SessionKey(new Secret(secret.getHigh(), secret.getLow())) : null,
                message.getLeaseEpoch(),
                Math.min(RoundTrips.MILLIS_MAX, Integer.toUnsignedLong(message.getRoundTripMillis())),
                message.getLacksRecord());
    }

    public static InstanceRun of(MemberProcess process) {
        return InstanceRun.newBuilder()
                .setMember(of(process.id()))
                .setProcess(process.processId())
                .setSandbox(process.identity().sandbox())
                .setEvidence(process.identity().evidence())
                .setMachine(process.identity().machine())
                .setZone(process.identity().zone())
                .setFenceMillis(process.fenceMillis())
                .setFencesClients(process.isKnown()) // Beside 0.7: see the field
                .build();
    }

    public static MemberProcess read(InstanceRun message) {
        return new MemberProcess(
                read(message.getMember()),
                message.getProcess(),
                new Platform.Identity(
                        message.getSandbox(), message.getEvidence(), message.getMachine(), message.getZone()),
                message.getFenceMillis());
    }

    public static RaftGeneration of(Generation generation) {
        return RaftGeneration.newBuilder()
                .setClusterId(generation.clusterId())
                .setNumber(generation.number())
                .setFirstRevision(generation.firstRevision())
                .setRecoveryMillis(generation.recoveryMillis())
                .build();
    }

    public static Generation read(RaftGeneration message) {
        if (message.getClusterId() == 0
                || message.getNumber() <= 0
                || message.getFirstRevision() <= 0
                || message.getRecoveryMillis() < 0) {
            throw new IllegalArgumentException("its generation is incomplete");
        }
        return new Generation(
                message.getClusterId(), message.getNumber(), message.getFirstRevision(), message.getRecoveryMillis());
    }

    public static Member of(MemberId id) {
        return Member.newBuilder()
                .setEndpoint(id.endpoint())
                .setNumber(id.number())
                .build();
    }

    public static MemberId read(Member message) {
        if (message.getNumber() <= 0) {
            throw new IllegalArgumentException("a member has no number");
        }
        return new MemberId(Endpoints.checked(message.getEndpoint()), message.getNumber());
    }

    private static List<Member> of(Set<MemberId> ids) {
        return ids.stream().sorted().map(Messages::of).toList();
    }

    private static Set<MemberId> read(List<Member> messages) {
        return messages.stream().map(Messages::read).collect(Collectors.toSet());
    }
}
