package io.whatnot.node.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import io.whatnot.node.port.etcd.v3.CompactionRequest;
import io.whatnot.node.port.etcd.v3.CompactionResponse;
import io.whatnot.node.port.etcd.v3.DeleteRangeRequest;
import io.whatnot.node.port.etcd.v3.DeleteRangeResponse;
import io.whatnot.node.port.etcd.v3.KeyValue;
import io.whatnot.node.port.etcd.v3.LeaseGrantRequest;
import io.whatnot.node.port.etcd.v3.LeaseGrantResponse;
import io.whatnot.node.port.etcd.v3.LeaseLeasesRequest;
import io.whatnot.node.port.etcd.v3.LeaseLeasesResponse;
import io.whatnot.node.port.etcd.v3.LeaseStatus;
import io.whatnot.node.port.etcd.v3.LeaseTimeToLiveRequest;
import io.whatnot.node.port.etcd.v3.LeaseTimeToLiveResponse;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.PutResponse;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import io.whatnot.node.port.etcd.v3.WatchCreateRequest;
import io.whatnot.node.port.etcd.v3.WatchRequest;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;

/** Stores keys of every kind through etcd's API, and describes them like {@link StateReport}. */
final class SampleKeys {
    private static final ByteString ALL = copyFromUtf8("\0");
    private static final long TTL_SECONDS = 5 * 3_600;

    private final EtcdCaller etcd;

    SampleKeys(EtcdCaller etcd) {
        this.etcd = etcd;
    }

    /** Stores keys below the prefix, with leases and a history. */
    void store(String prefix) {
        long lease = etcd.call(
                        "Lease/LeaseGrant",
                        LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS),
                        LeaseGrantResponse.getDefaultInstance())
                .getID();
        put(copyFromUtf8(prefix + "mode"), "first", 0);
        put(copyFromUtf8(prefix + "mode"), "second", 0);
        put(copyFromUtf8(prefix + "K\u00f6ln//.."), "", 0);
        put(copyFromUtf8(prefix).concat(ByteString.copyFrom(new byte[] {0, -1})), "binary", 0);
        put(copyFromUtf8(prefix + "x".repeat(300)), "too long for a path", 0);
        put(copyFromUtf8(prefix + "leased"), "with a lease", lease);
        put(copyFromUtf8(prefix + "deleted"), "for a moment", 0);
        etcd.call(
                "KV/DeleteRange",
                DeleteRangeRequest.newBuilder().setKey(copyFromUtf8(prefix + "deleted")),
                DeleteRangeResponse.getDefaultInstance());
    }

    /** Drops the history so far. */
    void compact() {
        long revision = put(copyFromUtf8("compacted"), "here", 0);
        etcd.call(
                "KV/Compact",
                CompactionRequest.newBuilder().setRevision(revision),
                CompactionResponse.getDefaultInstance());
    }

    long put(ByteString key, String value, long lease) {
        PutRequest.Builder put = PutRequest.newBuilder()
                .setKey(key)
                .setValue(copyFromUtf8(value))
                .setLease(lease);
        return etcd.call("KV/Put", put, PutResponse.getDefaultInstance())
                .getHeader()
                .getRevision();
    }

    List<KeyValue> keys() {
        return etcd.call(
                        "KV/Range",
                        RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL),
                        RangeResponse.getDefaultInstance())
                .getKvsList();
    }

    /** The line of a key, with what a backup keeps of it. */
    static String line(KeyValue key) {
        return (key.getLease() == 0 ? "key " : "leasedKey ") + hex(key.getKey()) + " value=" + hex(key.getValue());
    }

    List<String> report() {
        List<String> lines = new ArrayList<>();
        long newest = 0;
        for (KeyValue key : keys()) {
            lines.add(line(key));
            lines.add("keyVersion " + versions(key));
            newest = Math.max(newest, key.getModRevision());
        }
        for (LeaseStatus listed : etcd.call(
                        "Lease/LeaseLeases", LeaseLeasesRequest.newBuilder(), LeaseLeasesResponse.getDefaultInstance())
                .getLeasesList()) {
            LeaseTimeToLiveResponse lease = etcd.call(
                    "Lease/LeaseTimeToLive",
                    LeaseTimeToLiveRequest.newBuilder().setID(listed.getID()).setKeys(true),
                    LeaseTimeToLiveResponse.getDefaultInstance());
            lines.add("keyLease " + lease.getID() + " ttl=" + lease.getGrantedTTL() + " keys=" + lease.getKeysCount());
        }
        addHistory(newest, lines);
        return lines;
    }

    /** Up to the newest put. */
    private void addHistory(long newest, List<String> lines) {
        Iterator<WatchResponse> tooOld = watch(1);
        tooOld.next();
        long oldest = tooOld.next().getCompactRevision();
        lines.add("history from " + oldest);
        Iterator<WatchResponse> responses = watch(oldest);
        for (long seen = 0; seen < newest; ) {
            for (var event : responses.next().getEventsList()) {
                seen = event.getKv().getModRevision();
                if (seen <= newest) {
                    lines.add("history " + event.getType() + " " + versions(event.getKv()) + " before="
                            + hex(event.getPrevKv().getValue()));
                }
            }
        }
    }

    private Iterator<WatchResponse> watch(long from) {
        WatchCreateRequest.Builder all = WatchCreateRequest.newBuilder()
                .setKey(ALL)
                .setRangeEnd(ALL)
                .setPrevKv(true)
                .setStartRevision(from);
        return etcd.stream(
                "Watch/Watch", WatchRequest.newBuilder().setCreateRequest(all), WatchResponse.getDefaultInstance());
    }

    private static String versions(KeyValue key) {
        return hex(key.getKey()) + " " + key.getVersion() + " created=" + key.getCreateRevision() + " modified="
                + key.getModRevision() + " lease=" + key.getLease();
    }

    private static String hex(ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }
}
