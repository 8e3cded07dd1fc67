package io.whatnot.node.port.etcd.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.ResponseHeader;
import io.whatnot.node.port.etcd.v3.TxnRequest;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonMessagesTest {
    private static final RangeRequest RANGE = RangeRequest.getDefaultInstance();
    private static final TxnRequest TXN = TxnRequest.getDefaultInstance();

    private static List<Object> read(Message prototype, String body) {
        return JsonTargets.outcomes(prototype, body.getBytes(UTF_8), 8192);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"key\":\"+/8=\",\"limit\":\"100\",\"sort_order\":\"DESCEND\",\"keys_only\":true}",
                "{\"key\":\"-_8\",\"limit\":100,\"sortOrder\":2,\"keysOnly\":true,\"revision\":null}",
                "\ufeff\r\n {\"new\":{\"a\":[\"}\\\"\"]},\"key\":\"+/\\n8=\",\"limit\":1e2,\"sort_order\":2,\"keys_only\":true}\r\n"
            })
    void allSpellingsOfARequestMeanTheSame(String body) {
        assertThat(read(RANGE, body))
                .containsExactly(RANGE.toBuilder()
                        .setKey(ByteString.fromHex("fbff"))
                        .setLimit(100)
                        .setSortOrder(RangeRequest.SortOrder.DESCEND)
                        .setKeysOnly(true)
                        .build());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {"compare":[                                      | ends in the middle
        [{}]                                              | byte 0 of the body
        {"compare":[],}                                   | not valid JSON
        {"compare":{}}                                    | compare of TxnRequest must be an array
        {"compare":[null]}                                | must be an object
        {"compare":[{"key":"/foo!"}]}                     | key of Compare must be a string in base64
        {"compare":[{"target":"VALEU"}]}                  | one of [VERSION, CREATE, MOD, VALUE, LEASE]
        {"compare":[{"version":1.5}]}                     | whole number
        {"compare":[{"version":"9223372036854775808"}]}   | fits into 64 bits
        {"compare":[{"version":1e999999999}]}             | whole number
        {"compare":[{"version":1,"lease":2}]}             | version and lease exclude each other
        {"compare":[],"compare":[]}                       | twice
        """)
    void aBrokenRequestIsRefusedWithItsRule(String body, String rule) {
        assertThat(read(TXN, body)).singleElement().asString().contains(rule);
    }

    @Test
    void depthFieldsAndSizeHaveLimits() {
        String deep = "{\"success\":[{\"request_txn\":".repeat(5_000) + "{}" + "}]}".repeat(5_000);
        String deepAndUnknown = "{\"new\":" + "[".repeat(5_000) + "]".repeat(5_000) + "}";
        String wide = "{\"compare\":[" + "{},".repeat(100_000) + "{}]}";
        String large = "{\"new\":\"" + "a".repeat(JsonObjects.BYTES_MAX);

        assertThat(read(TXN, deep)).singleElement().asString().contains("nested more than 100 levels");
        assertThat(read(TXN, deepAndUnknown)).singleElement().asString().contains("nesting depth");
        assertThat(read(TXN, wide)).singleElement().asString().contains("more than 100000 fields");
        assertThat(read(TXN, large)).singleElement().asString().contains("at most 3145728 bytes");
    }

    @Test
    void repliesHaveLargeNumbersAsStringsAndNoDefaults() {
        WatchResponse reply = WatchResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setMemberId(-1).setRevision(7))
                .setWatchId(-1)
                .setCreated(false)
                .setCanceled(true)
                .build();

        assertThat(new String(JsonTargets.write(reply), UTF_8))
                .isEqualTo("{\"header\":{\"member_id\":\"18446744073709551615\",\"revision\":\"7\"},"
                        + "\"watch_id\":\"-1\",\"canceled\":true}");
    }
}
