package io.whatnot.node.port.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.ManualExecutor;
import io.whatnot.core.engine.ScriptedLog;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.testing.Wires;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.port.EtcdMember;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.v3.LeaseGrantRequest;
import io.whatnot.node.port.etcd.v3.LeaseGrantResponse;
import io.whatnot.node.port.etcd.v3.LeaseRevokeRequest;
import io.whatnot.node.port.etcd.v3.LeaseRevokeResponse;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.PutResponse;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import java.util.ArrayList;
import java.util.List;

/** The methods over a real engine, on one thread and a virtual clock. The test decides when the log commits. */
final class TestNode {
    private static final String ENDPOINT = "127.0.0.1:7400";

    final ScriptedLog log = new ScriptedLog();
    final List<EtcdMember> members =
            new ArrayList<>(List.of(new EtcdMember("n1", ENDPOINT, "127.0.0.1:7401", "http://127.0.0.1:2379", false)));
    final List<EtcdMethod<?>> methods;

    /** Whether entries are committed, and linearizable reads confirmed. */
    boolean commits = true;

    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final ManualExecutor tasks = new ManualExecutor();
    private long term = 1;

    TestNode() {
        this(new HeapBudget(1 << 30));
    }

    TestNode(HeapBudget heap) {
        Engine engine =
                new Engine(new Engine.Options("test", ENDPOINT, 500), log, scheduler, tasks, tasks, Wires.plain());
        engine.start();
        log.listener().leading(term, null);
        settle();
        Gatekeeper gatekeeper = new Gatekeeper(engine, false, false, null, null, tasks);
        this.methods = new EtcdMethods(
                        new EtcdMethods.Node(
                                "test", "n1", engine.keys("etcd"), gatekeeper, () -> members, scheduler, tasks),
                        heap)
                .all();
        pass(100);
    }

    void settle() {
        do {
            tasks.runAll();
            scheduler.pass(0);
            while (commits && !log.readers.isEmpty()) {
                log.caughtUp();
            }
            if (commits) {
                log.commitAll();
            }
        } while (tasks.pending() > 0 || (commits && !log.readers.isEmpty()));
    }

    void pass(long millis) {
        settle();
        for (long left = millis; left > 0; left -= 100) {
            scheduler.pass(Math.min(100, left));
            settle();
        }
    }

    /** The outcome of the entries that are under way becomes unknown. */
    void loseLeader() {
        log.listener().following(null);
        log.failAll();
        settle();
    }

    /** The same, but the next leader commits these entries. */
    void loseLeaderWhoseEntriesSurvive() {
        List<ScriptedLog.Appended> entries = List.copyOf(log.underWay);
        loseLeader();
        entries.forEach(entry -> log.apply(entry.bytes().toByteArray()));
    }

    void lead() {
        leadAtOnce();
        pass(500);
    }

    /** No time passes, so no call is repeated yet. */
    void leadAtOnce() {
        commits = true;
        log.listener().leading(++term, null);
        settle();
    }

    /** Begins a call of a method such as {@code KV/Put}. */
    TestCall open(String method) {
        return open(method, false);
    }

    TestCall open(String method, boolean needsLeader) {
        return new TestCall(tasks, this::settle, needsLeader)
                .begin(methods.stream()
                        .filter(each -> each.name().endsWith("." + method))
                        .findFirst()
                        .orElseThrow());
    }

    TestCall call(String method, Message.Builder request) {
        return open(method).request(request);
    }

    // ---- common calls

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static PutRequest.Builder putOf(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
    }

    static RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0"));
    }

    /** Returns the revision. */
    long put(String key, String value) {
        return call("KV/Put", putOf(key, value))
                .answer(PutResponse.parser())
                .getHeader()
                .getRevision();
    }

    RangeResponse range(RangeRequest.Builder request) {
        return call("KV/Range", request).answer(RangeResponse.parser());
    }

    List<String> keys() {
        return keysOf(range(all()));
    }

    static List<String> keysOf(RangeResponse range) {
        return range.getKvsList().stream()
                .map(each -> each.getKey().toStringUtf8())
                .toList();
    }

    void grant(long lease, long ttlSeconds) {
        call("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(lease).setTTL(ttlSeconds))
                .answer(LeaseGrantResponse.parser());
    }

    void revoke(long lease) {
        call("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(lease)).answer(LeaseRevokeResponse.parser());
    }
}
