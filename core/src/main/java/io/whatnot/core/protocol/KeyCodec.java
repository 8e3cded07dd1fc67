package io.whatnot.core.protocol;

import static io.whatnot.core.protocol.RequestCodec.known;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.KeyComparison;
import io.whatnot.core.model.KeyOperation;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.UnsupportedException;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.v1.V1;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Key commands, as nodes forward them and the log keeps them. A constant's number is its index in the lists here. */
final class KeyCodec {
    private static final List<KeyComparison.Field> COMPARED = List.of(
            KeyComparison.Field.VERSION,
            KeyComparison.Field.CREATE_REVISION,
            KeyComparison.Field.MOD_REVISION,
            KeyComparison.Field.VALUE,
            KeyComparison.Field.LEASE);
    private static final List<KeyComparison.Relation> RELATIONS = List.of(
            KeyComparison.Relation.EQUAL,
            KeyComparison.Relation.GREATER,
            KeyComparison.Relation.LESS,
            KeyComparison.Relation.NOT_EQUAL);
    private static final List<KeyOperation.Order.Field> ORDERS = List.of(
            KeyOperation.Order.Field.KEY,
            KeyOperation.Order.Field.VERSION,
            KeyOperation.Order.Field.CREATE_REVISION,
            KeyOperation.Order.Field.MOD_REVISION,
            KeyOperation.Order.Field.VALUE);
    private static final List<KeyOperation.Content> CONTENTS =
            List.of(KeyOperation.Content.ALL, KeyOperation.Content.WITHOUT_VALUES, KeyOperation.Content.COUNT_ONLY);

    private KeyCodec() {}

    static V1.KeyCommand encode(KeyCommand command) {
        V1.KeyCommand.Builder message =
                V1.KeyCommand.newBuilder().setNamespace(command.namespace()).setUser(command.user());
        switch (command) {
            case KeyCommand.Write write -> message.setWrite(encode(write.operation()));
            case KeyCommand.KeepAlive keepAlive -> message.setKeepAlive(keepAlive.lease());
            case KeyCommand.Grant grant ->
                message.setGrant(V1.KeyLease.newBuilder().setId(grant.lease()).setTtlSeconds(grant.ttlSeconds()));
            case KeyCommand.Revoke revoke -> message.setRevoke(revoke.lease());
            case KeyCommand.Compact compact -> message.setCompact(compact.revision());
            case KeyCommand.Create _ -> message.setCreate(true);
        }
        return message.build();
    }

    static KeyCommand decode(V1.KeyCommand message) {
        String namespace = known(message).getNamespace();
        String user = message.getUser();
        return switch (message.getKindCase()) {
            case WRITE -> new KeyCommand.Write(namespace, user, decode(message.getWrite()));
            case KEEP_ALIVE -> new KeyCommand.KeepAlive(namespace, user, message.getKeepAlive());
            case GRANT -> {
                V1.KeyLease lease = known(message.getGrant());
                yield new KeyCommand.Grant(namespace, user, lease.getId(), lease.getTtlSeconds());
            }
            case REVOKE -> new KeyCommand.Revoke(namespace, user, message.getRevoke());
            case COMPACT -> new KeyCommand.Compact(namespace, user, message.getCompact());
            case CREATE -> new KeyCommand.Create(namespace);
            case KIND_NOT_SET -> throw new IllegalArgumentException("the key command does not say what to do");
        };
    }

    private static V1.KeyOperation encode(KeyOperation operation) {
        V1.KeyOperation.Builder message = V1.KeyOperation.newBuilder();
        switch (operation) {
            case KeyOperation.Put put ->
                message.setPut(V1.KeyPut.newBuilder()
                        .setKey(encode(put.key()))
                        .setValue(CommonCodec.encode(put.value()))
                        .setLease(put.lease())
                        .setKeepsValue(put.keepsValue())
                        .setKeepsLease(put.keepsLease())
                        .setReturnsPrevious(put.returnsPrevious()));
            case KeyOperation.Branch branch -> {
                V1.KeyBranch.Builder body = V1.KeyBranch.newBuilder();
                branch.conditions().forEach(condition -> body.addConditions(encode(condition)));
                branch.then().forEach(each -> body.addThen(encode(each)));
                branch.otherwise().forEach(each -> body.addOtherwise(encode(each)));
                message.setBranch(body);
            }
            case KeyOperation.Get get -> message.setGet(encode(get));
            case KeyOperation.Delete delete ->
                message.setDelete(V1.KeyDelete.newBuilder()
                        .setFrom(encode(delete.range().from()))
                        .setUntil(encode(delete.range().until()))
                        .setReturnsPrevious(delete.returnsPrevious()));
        }
        return message.build();
    }

    private static KeyOperation decode(V1.KeyOperation message) {
        return switch (known(message).getKindCase()) {
            case PUT -> {
                V1.KeyPut put = known(message.getPut());
                yield new KeyOperation.Put(
                        key(put.getKey()),
                        CommonCodec.decode(known(put.getValue())),
                        put.getLease(),
                        put.getKeepsValue(),
                        put.getKeepsLease(),
                        put.getReturnsPrevious());
            }
            case BRANCH -> {
                V1.KeyBranch branch = known(message.getBranch());
                yield new KeyOperation.Branch(
                        all(branch.getConditionsList(), KeyCodec::decode),
                        all(branch.getThenList(), KeyCodec::decode),
                        all(branch.getOtherwiseList(), KeyCodec::decode));
            }
            case GET -> decode(known(message.getGet()));
            case DELETE -> {
                V1.KeyDelete delete = known(message.getDelete());
                yield new KeyOperation.Delete(range(delete.getFrom(), delete.getUntil()), delete.getReturnsPrevious());
            }
            case KIND_NOT_SET -> throw new IllegalArgumentException("an operation on keys does not say what to do");
        };
    }

    private static V1.KeyGet encode(KeyOperation.Get get) {
        return V1.KeyGet.newBuilder()
                .setFrom(encode(get.range().from()))
                .setUntil(encode(get.range().until()))
                .setRevision(get.revision())
                .setLimit(get.limit())
                .setOrder(ORDERS.indexOf(get.order().field()))
                .setDescending(get.order().descending())
                .setContent(CONTENTS.indexOf(get.content()))
                .setModMin(get.bounds().modMin())
                .setModMax(get.bounds().modMax())
                .setCreateMin(get.bounds().createMin())
                .setCreateMax(get.bounds().createMax())
                .build();
    }

    private static KeyOperation.Get decode(V1.KeyGet get) {
        return new KeyOperation.Get(
                range(get.getFrom(), get.getUntil()),
                get.getRevision(),
                get.getLimit(),
                new KeyOperation.Order(constant(ORDERS, get.getOrder(), "order"), get.getDescending()),
                constant(CONTENTS, get.getContent(), "content"),
                new KeyOperation.Bounds(get.getModMin(), get.getModMax(), get.getCreateMin(), get.getCreateMax()));
    }

    private static V1.KeyComparison encode(KeyComparison comparison) {
        V1.KeyComparison.Builder message = V1.KeyComparison.newBuilder()
                .setFrom(encode(comparison.range().from()))
                .setUntil(encode(comparison.range().until()))
                .setField(COMPARED.indexOf(comparison.field()))
                .setRelation(RELATIONS.indexOf(comparison.relation()))
                .setNumber(comparison.number());
        if (!comparison.value().equals(Value.NONE)) {
            message.setValue(CommonCodec.encode(comparison.value()));
        }
        return message.build();
    }

    private static KeyComparison decode(V1.KeyComparison message) {
        return new KeyComparison(
                range(known(message).getFrom(), message.getUntil()),
                constant(COMPARED, message.getField(), "field"),
                constant(RELATIONS, message.getRelation(), "relation"),
                message.getNumber(),
                CommonCodec.decode(known(message.getValue())));
    }

    static ByteString encode(Key key) {
        return key.isEmpty() ? ByteString.EMPTY : UnsafeByteOperations.unsafeWrap(key.array());
    }

    static Key key(ByteString bytes) {
        return Key.wrap(bytes.toByteArray());
    }

    private static KeyRange range(ByteString from, ByteString until) {
        return new KeyRange(key(from), key(until));
    }

    static <T> T constant(List<T> constants, int number, String what) {
        if (number < 0 || number >= constants.size()) {
            throw new UnsupportedException("this version doesn't know the " + what + " with the number " + number);
        }
        return constants.get(number);
    }

    static <M, T> List<T> all(List<M> messages, Function<M, T> decode) {
        List<T> decoded = new ArrayList<>(messages.size());
        for (M message : messages) {
            decoded.add(decode.apply(message));
        }
        return decoded;
    }
}
