package io.whatnot.node.etcd.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.port.etcd.v3.KeyValue;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import io.whatnot.node.port.etcd.v3.ResponseHeader;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The comparison must not hide a difference. These tests need no etcd. */
class ComparisonTest {
    @Test
    void aHeaderMayHaveTheRevisionOfAGapButAKeyMayNot() {
        Revisions revisions = new Revisions();
        revisions.answered(2, 2);
        revisions.allowGaps();
        revisions.answered(3, 7);
        revisions.answered(4, 10);

        assertThat(revisions.toWhatnot(RangeRequest.newBuilder()
                        .setRevision(3)
                        .setMinModRevision(2)
                        .build()))
                .isEqualTo(RangeRequest.newBuilder()
                        .setRevision(7)
                        .setMinModRevision(2)
                        .build());
        assertThat(revisions.toEtcd(found(9, 7))).isEqualTo(found(3, 3));
        assertThat(revisions.toEtcd(found(9, 8))).isNotEqualTo(found(3, 3));
    }

    @Test
    void jsonInAnotherFormIsADifference() {
        assertThat(JsonClient.read(Method.RANGE, 200, "{\"count\":\"1\"}")).isInstanceOf(Answer.Reply.class);
        for (String body :
                List.of("{\"count\":1}", "{\"more\":false}", "{\"header\":{\"raftTerm\":\"1\"}}", "{\"new\":1}", "{")) {
            assertThat(JsonClient.read(Method.RANGE, 200, body)).as(body).isInstanceOf(Answer.Broken.class);
        }
    }

    private static RangeResponse found(long header, long modified) {
        return RangeResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(header))
                .addKvs(KeyValue.newBuilder().setModRevision(modified))
                .build();
    }
}
