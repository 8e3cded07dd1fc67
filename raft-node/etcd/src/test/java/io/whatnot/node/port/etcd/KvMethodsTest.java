package io.whatnot.node.port.etcd;

import static io.whatnot.node.port.etcd.TestNode.all;
import static io.whatnot.node.port.etcd.TestNode.bytes;
import static io.whatnot.node.port.etcd.TestNode.keysOf;
import static io.whatnot.node.port.etcd.TestNode.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.grpc.Code;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Value;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.v3.CompactionRequest;
import io.whatnot.node.port.etcd.v3.CompactionResponse;
import io.whatnot.node.port.etcd.v3.Compare;
import io.whatnot.node.port.etcd.v3.DeleteRangeRequest;
import io.whatnot.node.port.etcd.v3.KeyValue;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.PutResponse;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RequestOp;
import io.whatnot.node.port.etcd.v3.ResponseHeader;
import io.whatnot.node.port.etcd.v3.TxnRequest;
import io.whatnot.node.port.etcd.v3.TxnResponse;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KvMethodsTest {
    private static final String DUPLICATE = "INVALID_ARGUMENT etcdserver: duplicate key given in txn request";

    private final TestNode node = new TestNode();

    private static RequestOp put(String key) {
        return RequestOp.newBuilder().setRequestPut(putOf(key, "v")).build();
    }

    private static RequestOp delete(String from, String until) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(bytes(from)).setRangeEnd(bytes(until)))
                .build();
    }

    private static RequestOp nested(TxnRequest.Builder txn) {
        return RequestOp.newBuilder().setRequestTxn(txn).build();
    }

    private static TxnRequest.Builder then(RequestOp... operations) {
        return TxnRequest.newBuilder().addAllSuccess(List.of(operations));
    }

    private static TxnRequest.Builder times(int count, RequestOp operation) {
        return TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(count, operation));
    }

    private String failure(TxnRequest.Builder txn) {
        return node.call("KV/Txn", txn).failure();
    }

    private static KeyValue.Builder keyValue(String key, String value, long created, long modified, long version) {
        return KeyValue.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes(value))
                .setCreateRevision(created)
                .setModRevision(modified)
                .setVersion(version);
    }

    @Test
    void aTxnAnswersWithAllFieldsOfItsOperations() {
        node.grant(-7, 60);
        node.put("a", "1");
        node.call("KV/Put", putOf("b", "").setLease(-7));
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(bytes("a"))
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(2))
                .addSuccess(RequestOp.newBuilder().setRequestRange(all().setLimit(1)))
                .addSuccess(RequestOp.newBuilder().setRequestPut(putOf("a", "2").setPrevKv(true)))
                .addSuccess(nested(then(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(bytes("b"))
                                .setPrevKv(true))
                        .build())));

        TxnResponse answer = node.call("KV/Txn", txn).answer(TxnResponse.parser());

        TxnResponse.Builder expected = TxnResponse.newBuilder().setSucceeded(true);
        expected.setHeader(answer.getHeader().toBuilder()
                .setClusterId(Headers.id("test"))
                .setMemberId(Headers.id("n1"))
                .setRevision(4));
        expected.addResponsesBuilder()
                .getResponseRangeBuilder()
                .addKvs(keyValue("a", "1", 2, 2, 1))
                .setMore(true)
                .setCount(2)
                .getHeaderBuilder()
                .setRevision(3);
        expected.addResponsesBuilder()
                .getResponsePutBuilder()
                .setPrevKv(keyValue("a", "1", 2, 2, 1))
                .getHeaderBuilder()
                .setRevision(4);
        expected.addResponsesBuilder()
                .getResponseTxnBuilder()
                .setHeader(ResponseHeader.getDefaultInstance())
                .setSucceeded(true)
                .addResponsesBuilder()
                .getResponseDeleteRangeBuilder()
                .setDeleted(1)
                .addPrevKvs(keyValue("b", "", 3, 3, 1).setLease(-7))
                .getHeaderBuilder()
                .setRevision(4);
        assertThat(answer).isEqualTo(expected.build());
    }

    @Test
    void aRangeHasEtcdsOptions() {
        node.put("b", "1");
        node.put("a", "2");

        assertThat(keysOf(node.range(all().setLimit(-1).setRevision(-1)))).containsExactly("a", "b");
        assertThat(keysOf(node.range(all().setSortOrder(RangeRequest.SortOrder.DESCEND))))
                .containsExactly("b", "a");
        assertThat(keysOf(node.range(all().setSortTarget(RangeRequest.SortTarget.CREATE))))
                .containsExactly("b", "a");
        assertThat(keysOf(node.range(all().setRevision(2)))).containsExactly("b");
        assertThat(keysOf(node.range(all().setMinModRevision(3)))).containsExactly("a");
        assertThat(keysOf(node.range(all().setMaxCreateRevision(2)))).containsExactly("b");
        assertThat(node.range(all().setKeysOnly(true)).getKvs(0))
                .isEqualTo(keyValue("a", "", 3, 3, 1).build());
        assertThat(node.range(all().setKeysOnly(true).setCountOnly(true)).getKvsList())
                .isEmpty();
    }

    @Test
    void whatTheStateRefusesHasEtcdsText() {
        node.put("a", "1");
        node.call("KV/Compact", CompactionRequest.newBuilder().setRevision(node.put("a", "2")))
                .answer(CompactionResponse.parser());

        assertThat(node.call("KV/Range", all().setRevision(2)).failure())
                .isEqualTo("OUT_OF_RANGE etcdserver: mvcc: required revision has been compacted");
        assertThat(node.call("KV/Range", all().setRevision(9)).failure())
                .isEqualTo("OUT_OF_RANGE etcdserver: mvcc: required revision is a future revision");
        assertThat(node.call("KV/Put", putOf("b", "").setIgnoreValue(true)).failure())
                .isEqualTo("INVALID_ARGUMENT etcdserver: key not found");
        assertThat(node.call("KV/Put", putOf("b", "").setLease(5)).failure())
                .isEqualTo("NOT_FOUND etcdserver: requested lease not found");
    }

    @Test
    void aLockIsAFailedPreconditionWithOurText() {
        assertThat(EtcdErrors.of(new Refused(ErrorCode.LOCKED, "/a is locked by ada")))
                .isEqualTo(new EtcdError(Code.FAILED_PRECONDITION, "/a is locked by ada"));
    }

    @Test
    void aRequestWithSeveralFaultsGetsTheErrorThatEtcdFindsFirst() {
        PutRequest.Builder put = putOf("", "x".repeat(Value.BYTES_MAX + 1))
                .setLease(1)
                .setIgnoreValue(true)
                .setIgnoreLease(true);
        assertThat(node.call("KV/Put", put).failure()).isEqualTo("INVALID_ARGUMENT etcdserver: key is not provided");
        assertThat(node.call("KV/Put", put.setKey(bytes("a"))).failure()).endsWith(": value is provided");
        assertThat(node.call("KV/Put", put.setIgnoreValue(false)).failure()).endsWith(": lease is provided");
        assertThat(node.call("KV/Put", put.setIgnoreLease(false)).failure()).endsWith(": request is too large");

        RequestOp large = RequestOp.newBuilder().setRequestPut(put).build();
        assertThat(failure(times(129, put("")))).endsWith(": too many operations in txn request");
        assertThat(failure(then(large, put("a"), RequestOp.getDefaultInstance())))
                .endsWith(": key not found");
        assertThat(failure(then(large, put("a")))).isEqualTo(DUPLICATE);
        assertThat(failure(then(large))).endsWith(": request is too large");
        assertThat(node.keys()).isEmpty();
    }

    @Test
    void aWriteMayHaveOneAndAHalfMebibytes() {
        PutRequest.Builder put = putOf("a", "x".repeat(Value.BYTES_MAX - 7));
        assertThat(put.build().getSerializedSize()).isEqualTo(KvRequests.WRITE_BYTES_MAX);

        assertThat(node.call("KV/Put", put).error).isNull();
        assertThat(node.range(all()).getKvs(0).getValue()).isEqualTo(put.getValue());
        assertThat(node.call("KV/Put", put.setKey(bytes("ab"))).failure()).endsWith(": request is too large");
    }

    @Test
    void unknownEnumValuesAreRefused() {
        Compare.Builder compare = Compare.newBuilder().setKey(bytes("a"));

        assertThat(node.call("KV/Range", all().setSortOrderValue(3)).failure()).endsWith(": invalid sort option");
        assertThat(node.call("KV/Range", all().setSortTargetValue(-1)).failure())
                .endsWith(": invalid sort option");
        assertThat(failure(then(put("a")).addCompare(compare.clone().setResultValue(9))))
                .contains("unknown result 9");
        assertThat(failure(then(put("a")).addCompare(compare.clone().setTargetValue(9))))
                .contains("unknown target 9");
    }

    @Test
    void aKeyThatCouldChangeTwiceIsRefusedAlsoInAListThatDoesNotRun() {
        for (List<RequestOp> pair : List.of(
                List.of(put("b"), put("b")),
                List.of(put("b"), delete("b", "")),
                List.of(put("b"), delete("a", "\0")),
                List.of(put("b"), nested(TxnRequest.newBuilder().addFailure(put("b")))),
                List.of(nested(then(put("b"))), nested(then(delete("a", "c")))))) {
            assertThat(failure(TxnRequest.newBuilder().addAllFailure(pair))).isEqualTo(DUPLICATE);
            assertThat(failure(then().addFailure(nested(then(pair.get(1), pair.get(0))))))
                    .isEqualTo(DUPLICATE);
        }
        assertThat(failure(then(
                                nested(then(put("b")).addFailure(delete("b", ""))),
                                delete("a", "b"),
                                delete("a", ""),
                                delete("c", "a"),
                                put("c"))
                        .addFailure(put("b"))))
                .isEqualTo("no failure");
        assertThat(node.keys()).containsExactly("b", "c");
    }

    @Test
    void nestedTxnsAreBoundedInLengthDepthAndTotal() {
        RequestOp delete = delete("a", "");
        assertThat(failure(then(nested(times(127, delete))))).isEqualTo("no failure");
        assertThat(failure(then(nested(times(128, delete))))).endsWith(": too many operations in txn request");
        assertThat(failure(times(40, nested(times(40, nested(times(40, delete)))))))
                .contains("more than 10000");

        TxnRequest.Builder deep = then(put("deep"));
        for (int depth = 1; depth < KeyOperation.Branch.DEPTH_MAX; depth++) {
            deep = then(nested(deep));
        }
        assertThat(failure(deep)).isEqualTo("no failure");
        assertThat(failure(then(nested(deep))))
                .startsWith("INVALID_ARGUMENT the Txn has more than " + KeyOperation.Branch.DEPTH_MAX + " levels");
    }

    @Test
    void withoutALeaderOnlySerializableReadsAreAnswered() {
        node.put("a", "1");
        node.commits = false;
        TestCall underWay = node.call("KV/Put", putOf("b", ""));
        node.loseLeader();

        RequestOp read = RequestOp.newBuilder()
                .setRequestRange(all().setSerializable(true))
                .build();
        assertThat(underWay.failure()).isEqualTo("UNAVAILABLE etcdserver: request timed out");
        assertThat(node.open("KV/Put", true).request(putOf("b", "")).failure())
                .isEqualTo("UNAVAILABLE etcdserver: no leader");
        assertThat(keysOf(node.range(all().setSerializable(true)))).containsExactly("a");
        assertThat(node.call("KV/Txn", then(read)).answer(TxnResponse.parser()).getSucceeded())
                .isTrue();
        assertThat(node.call(
                                "KV/Txn",
                                then(
                                        read,
                                        RequestOp.newBuilder()
                                                .setRequestRange(all())
                                                .build()))
                        .isOpen())
                .isTrue();
    }

    @Test
    void aPutThatWaitsForALeaderIsDroppedWhenItsClientGivesUp() {
        node.loseLeader();
        TestCall late = node.call("KV/Put", putOf("a", "given up"));
        node.pass(1_000);
        late.cancel();
        TestCall next = node.call("KV/Put", putOf("b", "awaited"));

        node.lead();

        next.answer(PutResponse.parser());
        assertThat(node.keys()).containsExactly("b");
        assertThat(late.isReleased).isTrue();
    }
}
