package io.whatnot.node.port.http;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.protocol.CommonCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.access.Rights;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.rules.Trees;
import io.whatnot.core.state.rules.Viewer;
import io.whatnot.core.state.tree.Element;
import io.whatnot.core.wire.Peer;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/** Reads of the protocol, with what the console needs beyond their results. The engine checks the read, and this adds only what its user may see. */
final class DetailRoutes {
    private final Engine engine;

    DetailRoutes(Engine engine) {
        this.engine = engine;
    }

    void addTo(Routes routes) {
        routes.get("/api/v1/console/element", this::element);
        routes.get("/api/v1/console/locks", this::locks);
        routes.get("/api/v1/console/identity", this::identity);
    }

    private void answer(Exchange exchange, Peer peer, V1.Read.Builder read, BiConsumer<V1.Result, JsonGenerator> more) {
        Api.answer(
                exchange,
                new EngineCalls(engine, peer, exchange.loop())
                        .read(read.setConsistency(V1.Consistency.CONSISTENCY_NODE)
                                .build()),
                result -> Json.object(json -> {
                    json.writeName("result");
                    json.writeRawValue(Json.of(result));
                    more.accept(result, json);
                }));
    }

    /** Adds the cluster time of the last entry, and the cluster time at which the element expires. */
    private void element(Exchange exchange, Peer peer) {
        V1.Get.Builder get = V1.Get.newBuilder();
        Json.set(get, exchange.parameters());
        answer(exchange, peer, V1.Read.newBuilder().setGet(get), (result, json) -> {
            State state = engine.state();
            V1.Element found = result.getFound().getElement();
            Element element = found.getTtl() == 0
                    ? null
                    : Trees.get(state, get.getNamespace(), AbsolutePath.parse(found.getPath()));
            json.writeNumberProperty("time", state.timeMillis());
            json.writeNumberProperty("deadline", element == null ? 0 : element.deadlineMillis());
        });
    }

    /** Adds the revision of the last change of rights. */
    private void identity(Exchange exchange, Peer peer) {
        answer(
                exchange,
                peer,
                V1.Read.newBuilder().setWhoAmI(V1.WhoAmI.getDefaultInstance()),
                (result, json) -> json.writeStringProperty(
                        "rights", Long.toString(engine.state().access().revision())));
    }

    /** Adds all targets of each lease and request, and whether the user may end it. */
    private void locks(Exchange exchange, Peer peer) {
        V1.ListLocks.Builder list = V1.ListLocks.newBuilder();
        Json.set(list, exchange.parameters());
        answer(exchange, peer, V1.Read.newBuilder().setListLocks(list), (result, json) -> {
            State state = engine.state();
            json.writeObjectPropertyStart("details");
            Stream.concat(
                            result.getLocks().getHeldList().stream(),
                            result.getLocks().getWaitingList().stream().map(V1.Waiting::getRequest))
                    .map(lock -> new LeaseId(lock.getSession(), lock.getSequence()))
                    .distinct()
                    .forEach(id -> writeDetails(id, list.getNamespace(), state, peer, json));
            json.writeEndObject();
        });
    }

    private static void writeDetails(LeaseId id, String namespace, State state, Peer peer, JsonGenerator json) {
        Lease lease = state.locks().lease(id);
        WaitingRequest request = state.locks().waiting(id);
        List<Target> targets = lease != null ? lease.targets() : request != null ? request.targets() : List.of();
        Viewer viewer = Viewer.of(state.access(), peer.user());
        Rights rights = state.access().rights(peer.user());
        boolean isAdminOfAll = !targets.isEmpty()
                && targets.stream()
                        .allMatch(target -> target.scope() == Scope.PREFIX
                                ? rights.allowsAllBelow(Right.ADMIN, namespace, target.path())
                                : rights.allows(Right.ADMIN, namespace, target.path()));
        json.writeObjectPropertyStart(id.session() + "." + id.sequence());
        json.writeBooleanProperty("mayEnd", viewer.isAdministrator() || isAdminOfAll);
        json.writeArrayPropertyStart("targets");
        targets.stream()
                .filter(target -> viewer.sees(namespace, target))
                .forEach(target -> json.writeRawValue(Json.of(CommonCodec.encode(target))));
        json.writeEndArray();
        json.writeEndObject();
    }
}
