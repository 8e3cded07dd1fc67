package io.whatnot.node.etcd.oracle;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyPaths;
import io.whatnot.core.model.Value;
import io.whatnot.node.port.etcd.v3.DeleteRangeRequest;
import io.whatnot.node.port.etcd.v3.DeleteRangeResponse;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/** Sends commands of the SDK to Whatnot. etcd gets the same writes of keys through its own API, and nothing for the rest. */
final class NativeCommands implements AutoCloseable {
    private final Dice dice;
    private final Operands operands;
    private final Pair pair;
    private final Revisions revisions;
    private final NamespaceManager manager;
    private final Namespace keys;

    NativeCommands(Dice dice, Operands operands, Pair pair, Revisions revisions, String endpoints) {
        this.dice = dice;
        this.operands = operands;
        this.pair = pair;
        this.revisions = revisions;
        manager = NamespaceManager.builder()
                .requestTimeout(Server.PATIENCE)
                .sessionTtl(Server.PATIENCE)
                .connect(endpoints);
        keys = manager.namespace("etcd");
    }

    void sendOne() throws InterruptedException {
        ByteString key = operands.validKey();
        String path = Objects.requireNonNull(KeyPaths.pathOf(Key.wrap(key.toByteArray())))
                .toString();
        try {
            switch (dice.below(8)) {
                case 0, 1, 2 -> put(key, path, operands.value());
                case 3 -> delete(key, path);
                case 4 -> get(key, path);
                case 5 -> keys.lease(path).acquire().close();
                default -> manager.namespace("other").put("/gap", Value.of("x"));
            }
        } catch (WhatnotException e) {
            throw new Difference("a native command for " + path, "(not asked)", e);
        }
        // A follower may lag behind a native write. After this linearizable read, its serializable reads and new
        // watches may not.
        pair.sendTogether(
                List.of(Request.grpc(Method.RANGE, RangeRequest.newBuilder().setKey(key))));
    }

    private void put(ByteString key, String path, ByteString value) throws InterruptedException {
        long ours = keys.put(path, Value.of(value.toByteArray(), "")).revision().value();
        revisions.answered(
                Messages.revisionOf(
                        ask(Method.PUT, PutRequest.newBuilder().setKey(key).setValue(value))),
                ours);
    }

    private void delete(ByteString key, String path) throws InterruptedException {
        var theirs = (DeleteRangeResponse)
                ask(Method.DELETE, DeleteRangeRequest.newBuilder().setKey(key));
        if (theirs.getDeleted() > 0) {
            revisions.answered(
                    theirs.getHeader().getRevision(), keys.delete(path).value());
        }
    }

    private void get(ByteString key, String path) throws InterruptedException {
        List<String> theirs = ((RangeResponse)
                        ask(Method.RANGE, RangeRequest.newBuilder().setKey(key)))
                .getKvsList().stream()
                        .map(kv -> describe(kv.getVersion(), kv.getValue().toByteArray()))
                        .toList();
        List<String> ours = keys.get(path).stream()
                .map(element -> describe(element.version(), element.value().bytes()))
                .toList();
        if (!theirs.equals(ours)) {
            throw new Difference("a native read of " + path, theirs, ours);
        }
    }

    private static String describe(long version, byte[] value) {
        return "version " + version + ", value " + HexFormat.of().formatHex(value);
    }

    private Message ask(Method method, Message.Builder message) throws InterruptedException {
        Request request = Request.grpc(method, message);
        Answer answer = Server.await(pair.etcd().call(request));
        if (answer instanceof Answer.Reply reply) {
            return reply.message();
        }
        throw new IllegalStateException("etcd has answered " + request + " with " + answer);
    }

    @Override
    public void close() {
        manager.close();
    }
}
