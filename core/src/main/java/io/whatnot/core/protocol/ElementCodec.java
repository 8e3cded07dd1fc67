package io.whatnot.core.protocol;

import static io.whatnot.core.protocol.RequestCodec.known;

import com.google.protobuf.ByteString;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.UnsupportedException;
import io.whatnot.core.protocol.v1.V1;

/** Encodes and decodes element commands, for requests and transactions. */
final class ElementCodec {
    private ElementCodec() {}

    static V1.Register.Builder encode(ElementCommand.Register register) {
        return V1.Register.newBuilder()
                .setNamespace(register.namespace())
                .setPath(register.path().toString())
                .setLease(register.lease());
    }

    static V1.RegisterUnique.Builder encode(ElementCommand.RegisterUnique unique) {
        return V1.RegisterUnique.newBuilder()
                .setNamespace(unique.namespace())
                .setParent(unique.path().toString())
                .setValue(CommonCodec.encode(unique.value()))
                .setTtl(unique.ttlMillis())
                .setEphemeral(unique.ephemeral())
                .setLease(unique.lease())
                .setParents(encode(unique.parents()));
    }

    static V1.Put.Builder encode(ElementCommand.Put put) {
        V1.Put.Builder message = V1.Put.newBuilder()
                .setNamespace(put.namespace())
                .setPath(put.path().toString())
                .setValue(CommonCodec.encode(put.value()))
                .setTtl(put.ttlMillis())
                .setEphemeral(put.ephemeral())
                .setLease(put.lease())
                .setParents(encode(put.parents()))
                .setAdd(put.adds());
        return put.condition().equals(ElementCommand.Condition.NONE)
                ? message
                : message.setCondition(encode(put.condition()));
    }

    private static V1.Parents encode(ElementCommand.Parents parents) {
        return switch (parents) {
            case PERMANENT -> V1.Parents.PARENTS_PERMANENT;
            case REQUIRED -> V1.Parents.PARENTS_REQUIRED;
            case TEMPORARY -> V1.Parents.PARENTS_TEMPORARY;
        };
    }

    private static ElementCommand.Parents decode(V1.Parents parents) {
        return switch (parents) {
            case PARENTS_PERMANENT -> ElementCommand.Parents.PERMANENT;
            case PARENTS_REQUIRED -> ElementCommand.Parents.REQUIRED;
            case PARENTS_TEMPORARY -> ElementCommand.Parents.TEMPORARY;
            case UNRECOGNIZED ->
                throw new UnsupportedException("this node does not know that kind of parents; upgrade it");
        };
    }

    static V1.PutKey.Builder encode(ElementCommand.PutKey put) {
        return V1.PutKey.newBuilder()
                .setNamespace(put.namespace())
                .setKey(ByteString.copyFrom(put.key().array()))
                .setValue(CommonCodec.encode(put.value()));
    }

    static V1.Delete.Builder encode(ElementCommand.Delete delete) {
        V1.Delete.Builder message = V1.Delete.newBuilder()
                .setNamespace(delete.namespace())
                .setPath(delete.path().toString())
                .setRecursive(delete.recursive())
                .setLease(delete.lease());
        return delete.condition().equals(ElementCommand.Condition.NONE)
                ? message
                : message.setCondition(encode(delete.condition()));
    }

    private static V1.Condition encode(ElementCommand.Condition condition) {
        return V1.Condition.newBuilder()
                .setIfAbsent(condition.ifAbsent())
                .setIfVersion(condition.ifVersion())
                .setIfModRevision(condition.ifModRevision())
                .setIfPresent(condition.ifPresent())
                .build();
    }

    static ElementCommand.Register decode(V1.Register message, String namespace) {
        V1.Register register = known(message);
        return new ElementCommand.Register(namespace, AbsolutePath.parse(register.getPath()), register.getLease());
    }

    static ElementCommand.RegisterUnique decode(V1.RegisterUnique message, String namespace) {
        V1.RegisterUnique unique = known(message);
        return new ElementCommand.RegisterUnique(
                namespace,
                AbsolutePath.parse(unique.getParent()),
                CommonCodec.decode(known(unique.getValue())),
                unique.getTtl(),
                unique.getEphemeral(),
                unique.getLease(),
                decode(unique.getParents()));
    }

    static ElementCommand.PutKey decode(V1.PutKey message) {
        V1.PutKey put = known(message);
        return new ElementCommand.PutKey(
                put.getNamespace(), Key.wrap(put.getKey().toByteArray()), CommonCodec.decode(known(put.getValue())));
    }

    static ElementCommand.Put decode(V1.Put message, String namespace) {
        V1.Put put = known(message);
        return new ElementCommand.Put(
                namespace,
                AbsolutePath.parse(put.getPath()),
                CommonCodec.decode(known(put.getValue())),
                put.getTtl(),
                put.getEphemeral(),
                decode(put.getCondition()),
                put.getLease(),
                decode(put.getParents()),
                put.getAdd());
    }

    static ElementCommand.Delete decode(V1.Delete message, String namespace) {
        V1.Delete delete = known(message);
        return new ElementCommand.Delete(
                namespace,
                AbsolutePath.parse(delete.getPath()),
                delete.getRecursive(),
                decode(delete.getCondition()),
                delete.getLease());
    }

    private static ElementCommand.Condition decode(V1.Condition message) {
        V1.Condition condition = known(message);
        return condition.equals(V1.Condition.getDefaultInstance())
                ? ElementCommand.Condition.NONE
                : new ElementCommand.Condition(
                        condition.getIfAbsent(),
                        condition.getIfVersion(),
                        condition.getIfModRevision(),
                        condition.getIfPresent());
    }
}
