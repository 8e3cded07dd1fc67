package io.whatnot.node.etcd.oracle;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.node.port.etcd.v3.Event;
import io.whatnot.node.port.etcd.v3.LeaseGrantResponse;
import io.whatnot.node.port.etcd.v3.LeaseLeasesResponse;
import io.whatnot.node.port.etcd.v3.LeaseStatus;
import io.whatnot.node.port.etcd.v3.LeaseTimeToLiveResponse;
import io.whatnot.node.port.etcd.v3.MemberListResponse;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RequestOp;
import io.whatnot.node.port.etcd.v3.ResponseHeader;
import io.whatnot.node.port.etcd.v3.StatusResponse;
import io.whatnot.node.port.etcd.v3.TxnRequest;
import java.util.Comparator;

/**
 * All that may differ between etcd and Whatnot. The rules that differ are in the table of docs/servers/etcd.md. The other
 * differences are those between any two etcd clusters: ids, terms, sizes, times, and orders that etcd leaves open.
 */
final class AllowedDifferences {
    private static final RequestOp PUT = RequestOp.newBuilder()
            .setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("twice")))
            .build();

    private AllowedDifferences() {}

    /** The request for which etcd gives the answer that Whatnot must give for this one. */
    static Message forEtcd(Message request) {
        Message changed = Messages.rewrite(request, part -> readingNow(sortingAllKeys(part)));
        return changed instanceof TxnRequest txn && TxnOverlaps.hasOneThatEtcdMisses(txn)
                ? txn.toBuilder().addFailure(PUT).addFailure(PUT).build()
                : changed;
    }

    /** With a sort target, a limit and no order, etcd sorts only the first keys. */
    private static Message sortingAllKeys(Message message) {
        return message instanceof RangeRequest range
                        && range.getSortTarget() != RangeRequest.SortTarget.KEY
                        && range.getSortOrder() == RangeRequest.SortOrder.NONE
                        && range.getLimit() > 0
                ? range.toBuilder().setSortOrder(RangeRequest.SortOrder.ASCEND).build()
                : message;
    }

    /** A negative revision means now. Only inside a Txn does etcd take it for a compacted one. */
    private static Message readingNow(Message message) {
        return message instanceof RequestOp operation
                        && operation.getRequestRange().getRevision() < 0
                ? operation.toBuilder()
                        .setRequestRange(operation.getRequestRange().toBuilder().clearRevision())
                        .build()
                : message;
    }

    /** etcd has no {@code prev_kv} for an event at the revision that was compacted before the watch began. */
    static boolean lacksPrevious(Event event, long compacted) {
        return event.getKv().getModRevision() == compacted && !event.hasPrevKv();
    }

    /** Builds of etcd 3.5 have old or new fields in a JSON error, and Whatnot has both. This keeps the code and the text. */
    static String comparableError(JsonObject body) {
        JsonObject error = body.get("error") instanceof JsonObject inStream ? inStream : body;
        return error.get(error.has("code") ? "code" : "grpc_code") + " " + error.get("message");
    }

    /** An answer of either server, without all that may differ. */
    static Answer comparable(Answer answer) {
        return answer instanceof Answer.Reply reply
                ? new Answer.Reply(Messages.rewrite(reply.message(), AllowedDifferences::comparablePart))
                : answer;
    }

    private static Message comparablePart(Message message) {
        return switch (message) {
            case ResponseHeader header ->
                header.toBuilder()
                        .setClusterId(presence(header.getClusterId()))
                        .setMemberId(presence(header.getMemberId()))
                        .setRaftTerm(presence(header.getRaftTerm()))
                        .build();
            case LeaseGrantResponse grant
            when !LeaseRequests.isChosenByClient(grant.getID()) ->
                grant.toBuilder().setID(Long.signum(grant.getID())).build();
            case LeaseTimeToLiveResponse lease -> {
                boolean runs = lease.getTTL() > 0 && lease.getTTL() <= lease.getGrantedTTL();
                yield lease.toBuilder()
                        .setTTL(runs ? lease.getGrantedTTL() : lease.getTTL())
                        .clearKeys()
                        .addAllKeys(lease.getKeysList().stream()
                                .sorted(ByteString.unsignedLexicographicalComparator())
                                .toList())
                        .build();
            }
            case LeaseLeasesResponse leases ->
                leases.toBuilder()
                        .clearLeases()
                        .addAllLeases(leases.getLeasesList().stream()
                                .filter(lease -> LeaseRequests.isLasting(lease.getID()))
                                .sorted(Comparator.comparingLong(LeaseStatus::getID))
                                .toList())
                        .build();
            case StatusResponse status ->
                status.toBuilder()
                        .clearVersion()
                        .clearDbSize()
                        .clearDbSizeInUse()
                        .setLeader(presence(status.getLeader()))
                        .setRaftIndex(presence(status.getRaftIndex()))
                        .setRaftAppliedIndex(presence(status.getRaftAppliedIndex()))
                        .setRaftTerm(presence(status.getRaftTerm()))
                        .build();
            case MemberListResponse members ->
                members.toBuilder().clearMembers().build();
            default -> message;
        };
    }

    private static long presence(long number) {
        return number == 0 ? 0 : 1;
    }
}
