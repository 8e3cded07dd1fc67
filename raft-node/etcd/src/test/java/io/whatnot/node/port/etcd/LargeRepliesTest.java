package io.whatnot.node.port.etcd;

import static io.whatnot.node.port.etcd.TestNode.all;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.node.port.etcd.v3.DeleteRangeRequest;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LargeRepliesTest {
    /** Large replies get a sixteenth of the heap: 256 KiB. */
    private final TestNode node = new TestNode(new HeapBudget(4 << 20));

    private void fill(int keys, int valueBytes) {
        for (int key = 0; key < keys; key++) {
            node.put("k" + key, "x".repeat(valueBytes));
        }
    }

    @Test
    void anAnswerAboveTheBoundIsRefusedAndCanBeReadInPages() {
        fill(3, 100_000);
        TestCall json = node.open("KV/Range");
        json.isJson = true;

        assertThat(node.call("KV/Range", all()).failure())
                .matches("RESOURCE_EXHAUSTED the answer has 300\\d{3} bytes, .* at most 262144 .*`limit`.*");
        assertThat(json.request(all().setLimit(1)).failure()).contains("at most 65536 for an answer in JSON");
        assertThat(node.range(all().setLimit(2)).getKvsCount()).isEqualTo(2);
    }

    @Test
    void aReplyWaitsUntilEarlierOnesHaveLeftAndSmallOnesDoNot() {
        fill(2, 100_000);
        TestCall first = node.call("KV/Range", all());
        TestCall second = node.call("KV/Range", all());
        TestCall third = node.call("KV/Range", all());
        assertThat(first.isOpen()).isFalse();
        assertThat(second.isOpen()).isTrue();
        assertThat(node.range(all().setKeysOnly(true)).getKvsCount()).isEqualTo(2);

        first.gone.run();
        node.pass(LargeReplies.WAIT_MILLIS_MAX);
        assertThat(second.answer(RangeResponse.parser()).getKvsCount()).isEqualTo(2);
        assertThat(third.error).isEqualTo(EtcdErrors.TIMED_OUT);

        second.gone.run();
        assertThat(node.range(all()).getKvsCount()).isEqualTo(2);
    }

    @Test
    void waitingRepliesAreBoundedAlsoIfTheyHoldCopies() {
        fill(6, 100_000);
        node.range(all().setLimit(2));

        List<TestCall> deletes = IntStream.range(0, 3)
                .mapToObj(key -> node.call(
                        "KV/DeleteRange",
                        DeleteRangeRequest.newBuilder()
                                .setKey(TestNode.bytes("k" + key))
                                .setPrevKv(true)))
                .toList();

        assertThat(deletes.subList(0, 2)).allMatch(TestCall::isOpen);
        assertThat(deletes.get(2).failure()).startsWith("RESOURCE_EXHAUSTED the request was executed");
        assertThat(node.call("KV/Range", all().setLimit(2)).isOpen()).isTrue();
    }
}
