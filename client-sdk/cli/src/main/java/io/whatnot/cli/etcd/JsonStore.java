package io.whatnot.cli.etcd;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** A store that speaks etcd's JSON API. */
final class JsonStore implements Target {
    private final Calls calls;

    JsonStore(Calls calls) {
        this.calls = calls;
    }

    String name() {
        return calls.name();
    }

    boolean isWhatnot() throws IOException {
        return calls.get("/version").fields().containsKey("whatnot");
    }

    /** The HOST:PORT at which each member listens for the others. */
    Set<String> peers() throws IOException {
        return calls.post("/v3/cluster/member/list", "{}").at("members").items().stream()
                .flatMap(member -> member.at("peerURLs").items().stream())
                .map(url -> url.text().replaceFirst(".*://", ""))
                .collect(Collectors.toSet());
    }

    /** Asks for a key of the range, because the user may have no right to others. */
    @Override
    public long revision(KeyRange range) throws IOException {
        return calls.post("/v3/kv/range", "{\"key\":" + base64(range.from().buffer()) + ",\"count_only\":true}")
                .at("header")
                .at("revision")
                .number();
    }

    @Override
    public Optional<Page> page(KeyRange range, long revision, int limit) throws IOException {
        Answer answer;
        try {
            answer = calls.post(
                    "/v3/kv/range",
                    "{\"key\":" + base64(range.from().buffer()) + ",\"range_end\":"
                            + base64(range.until().buffer()) + ",\"revision\":\"" + revision + "\",\"limit\":" + limit
                            + "}");
        } catch (Calls.TooLarge e) {
            return Optional.empty();
        } catch (Refusal refusal) {
            if (refusal.isOverLimit && limit > 1) {
                return Optional.empty(); // a node's heap limits its answers
            }
            throw refusal;
        }
        List<Entry> entries = new ArrayList<>();
        for (Answer kv : answer.at("kvs").items()) {
            entries.add(new Entry(
                    Key.wrap(kv.at("key").bytes()),
                    ByteBuffer.wrap(kv.at("value").bytes()),
                    kv.at("lease").number(),
                    kv.at("mod_revision").number()));
        }
        return Optional.of(new Page(entries, answer.at("more").isTrue()));
    }

    @Override
    public OptionalLong ttlSeconds(long lease) throws IOException {
        Answer answer = calls.post("/v3/kv/lease/timetolive", "{\"ID\":\"" + lease + "\"}");
        return answer.at("TTL").number() < 0
                ? OptionalLong.empty()
                : OptionalLong.of(answer.at("grantedTTL").number());
    }

    @Override
    public void grant(long lease, long ttlSeconds) throws IOException {
        String request = "{\"ID\":\"" + lease + "\",\"TTL\":\"" + ttlSeconds + "\"}";
        try {
            calls.post("/v3/lease/grant", request);
        } catch (Refusal refusal) {
            if (!refusal.says(Refusal.LEASE_EXISTS)) {
                throw refusal;
            }
            calls.post("/v3/lease/keepalive", "{\"ID\":\"" + lease + "\"}");
        }
    }

    @Override
    public void write(List<Entry> puts, List<Key> deletes) throws IOException {
        if (puts.size() == 1 && deletes.isEmpty()) {
            calls.post("/v3/kv/put", put(puts.get(0))); // the largest values don't fit into a transaction
            return;
        }
        StringJoiner json = new StringJoiner(",", "{\"success\":[", "]}");
        puts.forEach(entry -> json.add("{\"request_put\":" + put(entry) + "}"));
        deletes.forEach(key -> json.add("{\"request_delete_range\":{\"key\":" + base64(key.buffer()) + "}}"));
        calls.post("/v3/kv/txn", json.toString());
    }

    private static String put(Entry entry) {
        return "{\"key\":" + base64(entry.key().buffer()) + ",\"value\":" + base64(entry.value()) + ",\"lease\":\""
                + entry.lease() + "\"}";
    }

    private static String base64(ByteBuffer bytes) {
        return "\"" + StandardCharsets.US_ASCII.decode(Base64.getEncoder().encode(bytes.duplicate())) + "\"";
    }
}
