package io.whatnot.node;

import io.whatnot.core.embedded.Directory;
import io.whatnot.core.embedded.ElasticNode;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Secret;
import io.whatnot.core.platform.Platform;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Leftovers;
import io.whatnot.node.config.InstanceSettings;
import io.whatnot.node.members.elastic.Instance;
import io.whatnot.node.members.elastic.seat.TemporaryFolder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An instance of an elastic cluster, as the SDK in its process sees it. */
final class EmbeddedInstance implements ElasticNode {
    private final InstanceNodes nodes;
    private final String endpoint;
    private final Instance instance;

    /** Opens both ports, and begins to look for the cluster. */
    EmbeddedInstance(Map<String, String> settings, Platform platform, @Nullable Consumer<AuditRecord> audit)
            throws IOException {
        CurrentSecret secret = platform instanceof Directory directory ? directory.secret() : null;
        this.nodes = InstanceNodes.open(settings, audit, FeatureLevel.NEWEST, secret);
        this.endpoint = nodes.config().self().client();
        try {
            this.instance = new Instance(
                    nodes.config().cluster(),
                    endpoint,
                    platform,
                    nodes.host(),
                    FeatureLevel.NEWEST,
                    InstanceSettings.leaveMillis(settings));
        } catch (RuntimeException | Error e) {
            nodes.host().close();
            throw e;
        }
        try {
            instance.start();
        } catch (IOException | RuntimeException | Error e) {
            instance.close();
            throw e;
        }
    }

    @Override
    public List<String> endpoints() {
        return List.of(endpoint);
    }

    @Override
    public Engine engine() {
        return nodes.node().engine();
    }

    @Override
    public Optional<FrameStream<V1.ControlFrame>> control(FrameListener<V1.ControlReply> listener, Executor loop) {
        return nodes.node().localPort().control(listener, loop);
    }

    @Override
    public Optional<FrameStream<V1.WatchFrame>> watch(FrameListener<V1.WatchReply> listener, Executor loop) {
        return nodes.node().localPort().watch(listener, loop);
    }

    @Override
    public String waitsFor() {
        return nodes.waitsFor();
    }

    @Override
    public long waitMillis() {
        return instance.waitMillis();
    }

    @Override
    public Condition condition() {
        return instance.condition();
    }

    @Override
    public void sessionIs(Secret session) {
        instance.sessionIs(session);
    }

    @Override
    public void leasesAreOf(long epoch) {
        instance.leasesAreOf(epoch);
    }

    @Override
    public void watchClient(BooleanSupplier isCutOff) {
        instance.watchClient(isCutOff);
    }

    @Override
    public void leave() {
        instance.leave();
        TemporaryFolder.deleteOnExit(nodes.config().data()); // after SIGTERM, nobody may call close()
    }

    @Override
    public void close() {
        Leftovers.runWithoutThreadLocals(instance::close);
    }
}
