package io.whatnot.node.port.http;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.queries.Queries;
import io.whatnot.core.state.rules.Viewer;
import io.whatnot.core.wire.Peer;
import java.util.HashMap;
import java.util.Map;

/** The listings of the console's tree. They take the parameters of {@code list}, and the engine checks them like it. */
final class TreeRoutes {
    private final Engine engine;

    TreeRoutes(Engine engine) {
        this.engine = engine;
    }

    void addTo(Routes routes) {
        routes.get("/api/v1/console/browse", this::browse);
        routes.get("/api/v1/console/search", this::search);
    }

    /** Responds with a page, and with the paths of its elements that have children which the user may read. */
    private void browse(Exchange exchange, Peer peer) {
        V1.List.Builder list = V1.List.newBuilder();
        Json.set(list, exchange.parameters());
        EngineCalls calls = new EngineCalls(engine, peer, exchange.loop());
        Api.answer(
                exchange, calls.list(list.build()), result -> withFolders(result.getPage(), list.getNamespace(), peer));
    }

    private String withFolders(V1.Page page, String namespace, Peer peer) {
        State state = engine.state();
        Viewer viewer = Viewer.of(state.access(), peer.user());
        return Json.object(json -> {
            json.writeName("page");
            json.writeRawValue(Json.of(page));
            json.writeArrayPropertyStart("folders");
            for (V1.Element element : page.getElementsList()) {
                AbsolutePath path = AbsolutePath.parse(element.getPath());
                Query first = new Query.List(namespace, path, false, false, path, 1, 0);
                if (Queries.answer(state, first, viewer) instanceof Result.Page children
                        && !children.elements().isEmpty()) {
                    json.writeString(element.getPath());
                }
            }
            json.writeEndArray();
        });
    }

    private void search(Exchange exchange, Peer peer) {
        Map<String, String> parameters = new HashMap<>(exchange.parameters());
        String text = parameters.remove("text");
        if (text == null || text.isEmpty()) {
            throw new IllegalArgumentException("parameter \"text\" is missing; set it to a part of a path or value");
        }
        V1.List.Builder list = V1.List.newBuilder();
        Json.set(list, parameters);
        EngineCalls calls = new EngineCalls(engine, peer, exchange.loop());
        TreeSearch search = new TreeSearch(text, calls::list);
        Api.answer(exchange, search.run(list.build()), last -> search.json());
    }
}
