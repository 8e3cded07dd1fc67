package io.whatnot.node.etcd.oracle;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.Message;
import io.whatnot.node.port.etcd.v3.AlarmResponse;
import io.whatnot.node.port.etcd.v3.AuthenticateResponse;
import io.whatnot.node.port.etcd.v3.CampaignResponse;
import io.whatnot.node.port.etcd.v3.CompactionResponse;
import io.whatnot.node.port.etcd.v3.DeleteRangeResponse;
import io.whatnot.node.port.etcd.v3.LeaderResponse;
import io.whatnot.node.port.etcd.v3.LeaseGrantResponse;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveResponse;
import io.whatnot.node.port.etcd.v3.LeaseLeasesResponse;
import io.whatnot.node.port.etcd.v3.LeaseRevokeResponse;
import io.whatnot.node.port.etcd.v3.LeaseTimeToLiveResponse;
import io.whatnot.node.port.etcd.v3.LockResponse;
import io.whatnot.node.port.etcd.v3.MemberListResponse;
import io.whatnot.node.port.etcd.v3.ProclaimResponse;
import io.whatnot.node.port.etcd.v3.PutResponse;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import io.whatnot.node.port.etcd.v3.ResignResponse;
import io.whatnot.node.port.etcd.v3.StatusResponse;
import io.whatnot.node.port.etcd.v3.TxnResponse;
import io.whatnot.node.port.etcd.v3.UnlockResponse;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.util.List;

/** The methods that are compared. Their names are written here once more, so that etcd checks those of the node. */
enum Method {
    RANGE("etcdserverpb.KV/Range", RangeResponse.getDefaultInstance(), "kv/range"),
    PUT("etcdserverpb.KV/Put", PutResponse.getDefaultInstance(), "kv/put"),
    DELETE("etcdserverpb.KV/DeleteRange", DeleteRangeResponse.getDefaultInstance(), "kv/deleterange"),
    TXN("etcdserverpb.KV/Txn", TxnResponse.getDefaultInstance(), "kv/txn"),
    COMPACT("etcdserverpb.KV/Compact", CompactionResponse.getDefaultInstance(), "kv/compaction"),
    WATCH("etcdserverpb.Watch/Watch", WatchResponse.getDefaultInstance(), "watch"),
    GRANT("etcdserverpb.Lease/LeaseGrant", LeaseGrantResponse.getDefaultInstance(), "lease/grant"),
    REVOKE(
            "etcdserverpb.Lease/LeaseRevoke",
            LeaseRevokeResponse.getDefaultInstance(),
            "lease/revoke",
            "kv/lease/revoke"),
    KEEP_ALIVE("etcdserverpb.Lease/LeaseKeepAlive", LeaseKeepAliveResponse.getDefaultInstance(), "lease/keepalive"),
    TIME_TO_LIVE(
            "etcdserverpb.Lease/LeaseTimeToLive",
            LeaseTimeToLiveResponse.getDefaultInstance(),
            "lease/timetolive",
            "kv/lease/timetolive"),
    LEASES(
            "etcdserverpb.Lease/LeaseLeases",
            LeaseLeasesResponse.getDefaultInstance(),
            "lease/leases",
            "kv/lease/leases"),
    LOCK("v3lockpb.Lock/Lock", LockResponse.getDefaultInstance(), "lock/lock"),
    UNLOCK("v3lockpb.Lock/Unlock", UnlockResponse.getDefaultInstance(), "lock/unlock"),
    CAMPAIGN("v3electionpb.Election/Campaign", CampaignResponse.getDefaultInstance(), "election/campaign"),
    PROCLAIM("v3electionpb.Election/Proclaim", ProclaimResponse.getDefaultInstance(), "election/proclaim"),
    LEADER("v3electionpb.Election/Leader", LeaderResponse.getDefaultInstance(), "election/leader"),
    RESIGN("v3electionpb.Election/Resign", ResignResponse.getDefaultInstance(), "election/resign"),
    STATUS("etcdserverpb.Maintenance/Status", StatusResponse.getDefaultInstance(), "maintenance/status"),
    ALARM("etcdserverpb.Maintenance/Alarm", AlarmResponse.getDefaultInstance(), "maintenance/alarm"),
    MEMBERS("etcdserverpb.Cluster/MemberList", MemberListResponse.getDefaultInstance(), "cluster/member/list"),
    AUTHENTICATE("etcdserverpb.Auth/Authenticate", AuthenticateResponse.getDefaultInstance(), "auth/authenticate");

    private final String grpcName;

    @SuppressWarnings("ImmutableEnumChecker") // messages are immutable
    private final Message reply;

    private final ImmutableList<String> routes;

    Method(String grpcName, Message reply, String... routes) {
        this.grpcName = grpcName;
        this.reply = reply;
        this.routes = ImmutableList.copyOf(routes);
    }

    String grpcName() {
        return grpcName;
    }

    /** The prototype of its replies. */
    Message reply() {
        return reply;
    }

    /** Its paths below {@code /v3/}. */
    List<String> routes() {
        return routes;
    }

    boolean streams() {
        return this == WATCH || this == KEEP_ALIVE;
    }
}
