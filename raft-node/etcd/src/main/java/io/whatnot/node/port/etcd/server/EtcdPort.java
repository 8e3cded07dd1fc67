package io.whatnot.node.port.etcd.server;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.grpc.TlsContext;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.BuildVersion;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.access.Authenticator;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.net.BoundedListener;
import io.whatnot.node.net.GrowingPool;
import io.whatnot.node.port.EtcdApi;
import io.whatnot.node.port.etcd.EtcdMethods;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.connection.Connections;
import io.whatnot.node.port.etcd.json.HealthPages;
import io.whatnot.node.port.etcd.json.JsonRoutes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The port of {@code listen.etcd}, with everything that only a node with this setting has. */
public final class EtcdPort implements EtcdApi.Port {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdPort.class);

    /** A double has room for every integer up to here. */
    private static final long EXACT_REVISION_MAX = 1L << 53;

    private static final long CHECK_MILLIS = 10_000;

    /** What the node finds as a service. */
    public static final class Provider implements EtcdApi {
        @Override
        public Port open(NodeConfig.Etcd settings, Node node) throws IOException {
            return new EtcdPort(settings, node);
        }
    }

    private final ExecutorService encoders = new GrowingPool("whatnot-etcd-encoders", 1, 2);
    private final Engine engine;
    private final KeyService keys;
    private final Scheduler scheduler;
    private final Connections connections;
    private final EtcdServer server;

    private EtcdPort(NodeConfig.Etcd settings, EtcdApi.Node node) throws IOException {
        NodeConfig config = node.config();
        this.engine = node.engine();
        this.keys = engine.keys(settings.namespace());
        this.scheduler = node.scheduler();
        this.connections = new Connections(
                new Connections.Node(
                        engine,
                        new Authenticator(config.cluster(), node.hosts(), node.gatekeeper()),
                        node.gatekeeper(),
                        config.tls() != null && config.tls().clientsShow(),
                        keys::hasLostLeader,
                        scheduler,
                        encoders),
                Connections.Limits.ofHeap(HeapBudget.own().heapBytes()));
        try {
            TlsContext tls = EtcdServer.tls(node.transport().forClients());
            List<EtcdMethod<?>> methods = new EtcdMethods(new EtcdMethods.Node(
                            config.cluster(),
                            config.node(),
                            keys,
                            node.gatekeeper(),
                            node.members(),
                            scheduler,
                            node.reads()))
                    .all();
            this.server = new EtcdServer(
                    Endpoints.address(settings.listen()),
                    tls,
                    BoundedListener.forEtcd(config.connectionsMax(), engine::connectionRefused, node.log()),
                    connections,
                    methods,
                    new JsonRoutes(methods, pages(node)));
        } catch (IOException e) {
            encoders.shutdown();
            throw new IOException(
                    "can't listen for etcd's clients at " + settings.listen() + ": "
                            + ExceptionUtils.getRootCause(e).getMessage()
                            + ". Is etcd running there? Set listen.etcd to a free address of this machine, or remove it",
                    e);
        }
        LOG.info(
                "this node serves etcd's clients at {}, as {}; their keys are in the namespace {}",
                settings.listen(),
                settings.url(),
                settings.namespace());
        watchRevisions();
    }

    private JsonRoutes.Pages pages(EtcdApi.Node node) {
        BooleanSupplier isLearner = () -> node.members().get().stream()
                .anyMatch(member ->
                        member.isLearner() && member.name().equals(node.config().node()));
        HealthPages health = new HealthPages(new HealthPages.Node(
                this::problem,
                () -> Optional.ofNullable(keys.obstacleToOwnReads()).map(Refused::message),
                () -> keys.status().isFull(),
                isLearner));
        EtcdMetrics metrics = new EtcdMetrics(engine, keys, connections.outcomes(), isLearner);
        return new JsonRoutes.Pages(EtcdMethods.VERSION, BuildVersion.TEXT, health, metrics.method(encoders));
    }

    private Optional<String> problem() {
        return engine.problem()
                .or(() -> engine.state().keys().space(keys.namespace()) != null
                        ? Optional.empty()
                        : Optional.of("it has no key namespace \"" + keys.namespace() + "\" yet; a call says why"));
    }

    /** Only a new epoch takes the revisions so far, and they never come back. */
    private void watchRevisions() {
        long revision = engine.state().revision();
        if (revision > EXACT_REVISION_MAX) {
            LOG.warn(
                    "the revision {} is above 2^53. Clients of etcd that keep revisions in doubles, such as etcd3 from"
                            + " npm and APISIX, lose digits and can miss events. Give them a new cluster; see docs/servers/etcd.md",
                    revision);
        } else if (!encoders.isShutdown()) {
            scheduler.schedule(CHECK_MILLIS, this::watchRevisions);
        }
    }

    @Override
    public Map<String, Long> counters() {
        return connections.counters();
    }

    @Override
    public void close() {
        server.close();
        encoders.shutdown();
    }
}
